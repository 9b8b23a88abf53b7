using MudBlazor.Services;
using Orders;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRazorComponents().AddInteractiveServerComponents();
builder.Services.AddMudServices();
builder.Services.AddSingleton<Store>();
var accounts = builder.Configuration["accounts"];
if (accounts is not null)
{
    builder.Services.AddAccounts();
}

var app = CircuitCount.Build(builder);
app.UseRequestLocalization("en-US");
app.UseAntiforgery();
app.MapStaticAssets();
var pages = app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
if (accounts is not null)
{
    app.MapLogin(accounts);
    pages.RequireAuthorization();
}

await app.RunAsync();
