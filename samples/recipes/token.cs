#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting
using System.Collections.Concurrent;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
var issued = new ConcurrentDictionary<string, DateTimeOffset>();
shop.MapPost("/register", () => Results.Ok());
shop.MapPost("/login", () =>
{
    var token = Guid.NewGuid().ToString("n");
    issued[$"Bearer {token}"] = DateTimeOffset.UtcNow.AddSeconds(8);
    return new Session(token, 8);
});
var notes = shop.MapGroup("/notes").AddEndpointFilter(async (call, next) =>
    issued.GetValueOrDefault(call.HttpContext.Request.Headers.Authorization.ToString()) > DateTimeOffset.UtcNow
        ? await next(call)
        : Results.Unauthorized());
notes.MapPost("", (Note note) => note with { Id = Guid.NewGuid() });
notes.MapDelete("{id}", () => Results.NoContent());
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("notes", Load.Users(20).For(seconds: 5),
        start: async (user, ct) =>
        {
            var account = new Account($"{Guid.NewGuid():n}@example.com", "S3cret!pw");
            (await user.Http.PostAsJsonAsync("/register", account, ct)).EnsureSuccessStatusCode();
            await user.UseTokenAsync(async (login, ct) =>
            {
                var response = await login.Http.PostAsJsonAsync("/login", account, ct);
                var session = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Session>(ct);
                return (session!.AccessToken, TimeSpan.FromSeconds(session.ExpiresIn));
            }, ct);
            return account;
        },
        run: async (user, _, ct) =>
        {
            var response = await user.Http.PostAsJsonAsync("/notes", new Note(null, "Buy tea"), ct);
            var note = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Note>(ct);
            await user.Http.DeleteAsync($"/notes/{note!.Id}", ct);
            await user.ThinkAsync(TimeSpan.FromSeconds(1));
        })
    .RunAsync();

internal sealed record Account(string Email, string Password);

internal sealed record Session(string AccessToken, int ExpiresIn);

internal sealed record Note(Guid? Id, string Text);
