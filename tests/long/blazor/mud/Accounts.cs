using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;

namespace Orders;

/// <summary>With the setting 'accounts', a file of names and passwords, users log in, and each has a store in the folder 'notes'.</summary>
public static class Accounts
{
    private const string Form = """
        <!DOCTYPE html><title>Log in</title><form method="post">
        <label>Name <input name="name"></label><label>Password <input name="password" type="password"></label><button>Log in</button></form>
        """;

    private static readonly ConcurrentDictionary<string, Store> Stores = [];

    public static void AddAccounts(this IServiceCollection services)
    {
        services.AddHttpContextAccessor().AddAuthorization().AddAuthentication().AddCookie(options => options.LoginPath = "/login");
        services.AddScoped(provider => Stores.GetOrAdd(
            provider.GetRequiredService<IHttpContextAccessor>().HttpContext!.User.Identity!.Name!,
            name => new(new ConfigurationBuilder().AddInMemoryCollection([new("store", $"notes/{name}")]).Build())));
    }

    public static void MapLogin(this WebApplication app, string accounts)
    {
        app.MapGet("/login", () => Results.Content(Form, "text/html"));
        app.MapPost("/login", async (HttpRequest request) =>
        {
            var form = await request.ReadFormAsync();
            if (!File.ReadLines(accounts).Contains($"{form["name"]},{form["password"]}"))
            {
                return Results.Content(Form, "text/html");
            }

            await request.HttpContext.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Name, $"{form["name"]}")], "password")));
            return Results.Redirect("/");
        });
    }
}
