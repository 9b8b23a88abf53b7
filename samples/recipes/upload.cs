#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapPost("/photos", (IFormFile photo) => photo.Length).DisableAntiforgery();
await shop.StartAsync();

var photo = new byte[200_000];
Random.Shared.NextBytes(photo);

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("upload", Load.Rate(20).For(seconds: 5), async (user, ct) =>
    {
        using var form = new MultipartFormDataContent { { new ByteArrayContent(photo), "photo", "cat.jpg" } };
        var answer = await user.Http.PostAsync("/photos", form, ct);
        user.Check("complete", await answer.Content.ReadAsStringAsync(ct) == "200000");
    })
    .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(2)))
    .Threshold("upload p95 < 500ms")
    .Threshold("upload checks.complete > 99%")
    .RunAsync();
