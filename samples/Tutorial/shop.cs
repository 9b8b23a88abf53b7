#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
var app = builder.Build();
app.MapGet("/search", (string q) => $"Green {q}, black {q}");
app.MapPost("/basket", (HttpResponse response) => response.Cookies.Append("basket", "tea"));
app.MapPost("/checkout", async (HttpRequest request) =>
{
    await Task.Delay(1);
    return request.Cookies.ContainsKey("basket") ? Results.Ok() : Results.Conflict("The basket is empty.");
});
app.Run();
