using Microsoft.EntityFrameworkCore;
using TeaShop;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration["database"] ?? Path.Combine(AppContext.BaseDirectory, "shop.db");
builder.WebHost.UseStaticWebAssets().UseUrls(builder.Configuration["urls"] ?? "http://localhost:5090");
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddRazorComponents().AddInteractiveServerComponents();
builder.Services.AddDbContextFactory<ShopContext>(options => options.UseSqlite($"Data Source={database}"));
builder.Services.AddSingleton<Sales>();

var app = builder.Build();
await app.Services.GetRequiredService<Sales>().CreateAsync();
app.UseAntiforgery();
app.MapStaticAssets();
app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
await app.RunAsync();
