#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:property TargetFramework=net8.0
#:property LangVersion=latest
#:property RollForward=Major
#:package Microsoft.EntityFrameworkCore.Sqlite@8.0.*
// A service whose every request to / keeps memory in the way that --keep names, with a payload of --bytes. It runs on .NET 8 and later.
// --ballast adds MiB of small objects. After --fail-after requests it answers 500, and after --exit-after it exits.
// /count is its own measure of the bytes that a request keeps.
using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;

const int CountFrom = 1_000;
var builder = WebApplication.CreateBuilder(args);
var (settings, kind) = (builder.Configuration, builder.Configuration["keep"]);
var size = Order.Size = settings.GetValue("bytes", 1_000);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddMemoryCache().AddSingleton<PriceCache>().AddSingleton<PriceFeed>().AddTransient<Exporter>();
builder.Services.AddDbContext<Store>(ServiceLifetime.Transient).AddTransient<Pricing>();
builder.Services.AddRazorComponents().AddInteractiveServerComponents();
var app = builder.Build();
var (cache, feed) = (app.Services.GetRequiredService<IMemoryCache>(), app.Services.GetRequiredService<PriceFeed>());
var ballast = Enumerable.Range(0, settings.GetValue("ballast", 0) << 12).Select(_ => new byte[224]).ToArray();
var (failAfter, exitAfter) = (settings.GetValue("fail-after", int.MaxValue), settings.GetValue("exit-after", int.MaxValue));
var (requests, heapAtStart) = (0, 0L);
using var database = kind!.Split('+').Any(part => part is "ef" or "context") ? Store.Create() : null;
using var limited = new MemoryCache(new MemoryCacheOptions { SizeLimit = 5_000 });
var turns = 0;

app.Use((context, next) =>
{
    var number = Interlocked.Increment(ref requests);
    heapAtStart = number == CountFrom ? GC.GetTotalMemory(forceFullCollection: true) : heapAtStart;
    if (number > exitAfter)
    {
        Environment.Exit(0);
    }

    return number > failAfter ? Results.StatusCode(500).ExecuteAsync(context) : next(context);
});
app.UseAntiforgery();
app.MapRazorComponents<Site>().AddInteractiveServerRenderMode();
app.MapGet("/count", CountAsync);
app.MapGet("/", HandleAsync);
app.Run();

// The server's pools shrink by some 150 kB in a rest, which would hide a part of a small leak. So this calls the handler itself.
// Only circuits need real requests.
async Task<long> CountAsync(HttpRequest request)
{
    const int Calls = 3_000;
    var heap = GC.GetTotalMemory(forceFullCollection: true);
    if (kind == "blazor")
    {
        return (heap - heapAtStart) / Math.Max(1, requests - CountFrom);
    }

    for (var call = 0; call < Calls; call++)
    {
        await HandleAsync(request);
    }

    return (GC.GetTotalMemory(forceFullCollection: true) - heap) / Calls;
}

async Task<int> HandleAsync(HttpRequest request)
{
    foreach (var part in kind!.Split('+'))
    {
        await KeepAsync(part, request.HttpContext);
    }

    return ballast.Length;
}

async Task KeepAsync(string part, HttpContext context)
{
    switch (part)
    {
        case "static":
            lock (Audit.History)
            {
                Audit.History.Add(new());
            }

            break;
        case "singleton":
            app.Services.GetRequiredService<PriceCache>().Orders[Guid.NewGuid()] = new();
            break;
        case "event":
            feed.Changed += new Order().Refresh;
            break;
        case "transient":
            app.Services.GetRequiredService<Exporter>();
            break;
        case "cache":
            cache.Set(Guid.NewGuid(), new Order());
            break;
        case "timer":
            new Order().Poll();
            break;
        case "token":
            app.Lifetime.ApplicationStopping.Register(new Order().Refresh);
            break;
        case "pinned":
            Audit.Buffers.Push(GC.AllocateArray<byte>(size, pinned: true));
            break;
        case "context" when Interlocked.Increment(ref turns) % 13 == 0:
            await app.Services.GetRequiredService<Store>().Products.CountAsync();
            break;
        case "options":
            context.RequestServices.GetRequiredService<Pricing>();
            break;
        case "native":
            Marshal.Copy(new byte[size], 0, Marshal.AllocHGlobal(size), size);
            break;
        default:
            await WorkAsync(part, context);
            break;
    }
}

// None of these is a leak.
async Task WorkAsync(string part, HttpContext context)
{
    switch (part)
    {
        case "pool":
            var buffer = ArrayPool<byte>.Shared.Rent(Random.Shared.Next(1_000, 100_000));
            await Task.Delay(1);
            ArrayPool<byte>.Shared.Return(buffer);
            break;
        case "bounded":
            Audit.Recent.Enqueue(new());
            _ = Audit.Recent.Count > 1_000 && Audit.Recent.TryDequeue(out _);
            break;
        case "limited":
            limited.Set(Guid.NewGuid(), new Order(), new MemoryCacheEntryOptions { Size = 1 });
            break;
        case "dips":
            // Slow rounds have 100 requests, and a pool shrinks in the third that counts.
            await Task.Delay(480);
            Audit.Pool.Capacity = Interlocked.Increment(ref turns) < 400 ? 150_000 : 0;
            break;
        case "keys":
            cache.GetOrCreate(Random.Shared.Next(1_000), _ => new Order());
            break;
        case "expiring":
            cache.Set(Guid.NewGuid(), new byte[size * 2], TimeSpan.FromSeconds(settings.GetValue("seconds", 60)));
            break;
        case "ef":
            var store = context.RequestServices.GetRequiredService<Store>();
            var from = Random.Shared.Next(90);
            await store.Products.Where(product => product.Id > from).OrderBy(product => product.Name).Take(10).ToListAsync();
            break;
    }
}

internal sealed class Order
{
    private Timer? _timer;

    public static int Size { get; set; }

    public byte[] Lines { get; } = new byte[Size];

    public void Refresh() => Lines[0]++;

    public void Poll()
    {
        using var _ = ExecutionContext.SuppressFlow();
        _timer ??= new(_ => Refresh(), null, TimeSpan.FromHours(1), TimeSpan.FromHours(1));
    }
}

internal static class Audit
{
    public static List<Order> History { get; } = [];

    public static ConcurrentQueue<Order> Recent { get; } = [];

    public static ConcurrentStack<byte[]> Buffers { get; } = [];

    public static List<byte> Pool { get; } = [];
}

internal sealed class PriceCache
{
    public ConcurrentDictionary<Guid, Order> Orders { get; } = [];
}

internal sealed class PriceFeed
{
    public event Action? Changed;

    public void Raise() => Changed?.Invoke();
}

internal sealed class Exporter : IDisposable
{
    private readonly byte[] _buffer = new byte[Order.Size];

    public void Dispose() => Array.Clear(_buffer);
}

internal sealed class Pricing
{
    private readonly byte[] _rates = new byte[Order.Size];

    public Pricing(IOptionsMonitor<HostOptions> options) => options.OnChange(_ => Array.Clear(_rates));
}

internal sealed record Product(int Id, string Name);

internal sealed class Store : DbContext
{
    private const string Address = "Data Source=store;Mode=Memory;Cache=Shared";

    public DbSet<Product> Products => Set<Product>();

    public static SqliteConnection Create()
    {
        var connection = new SqliteConnection(Address);
        connection.Open();
        using var store = new Store();
        store.Database.EnsureCreated();
        store.AddRange(Enumerable.Range(1, 100).Select(id => new Product(id, $"Product {id}")));
        store.SaveChanges();
        return connection;
    }

    protected override void OnConfiguring(DbContextOptionsBuilder options) => options.UseSqlite(Address);
}

[Route("/prices")]
public sealed class Site : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.OpenComponent<Ticker>(0);
        builder.AddComponentRenderMode(new InteractiveServerRenderMode(prerender: false));
        builder.CloseComponent();
        builder.AddMarkupContent(1, """<script src="_framework/blazor.web.js"></script>""");
    }
}

// It subscribes to the feed. With --keep blazor, it never unsubscribes.
public sealed class Ticker : ComponentBase, IDisposable
{
    private readonly byte[] _prices = new byte[Order.Size];

    [Inject]
    private PriceFeed Feed { get; set; } = null!;

    [Inject]
    private IConfiguration Settings { get; set; } = null!;

    public void Dispose() => Feed.Changed -= Settings["keep"] == "blazor" ? null : Refresh;

    protected override void OnInitialized() => Feed.Changed += Refresh;

    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, $"{_prices.Length} prices");

    private void Refresh() => _prices[0]++;
}
