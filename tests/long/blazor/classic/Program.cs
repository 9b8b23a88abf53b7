using Orders;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRazorPages();
builder.Services.AddServerSideBlazor();
builder.Services.AddSingleton<Store>();

var app = CircuitCount.Build(builder);
app.UseStaticFiles();
app.MapBlazorHub();
app.MapFallbackToPage("/_Host");
await app.RunAsync();
