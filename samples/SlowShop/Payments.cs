using System.Diagnostics;

namespace SlowShop;

/// <summary>
/// Calls the payment service. With <c>downstream</c> it is slow, and with <c>http-pool</c> all calls share one connection.
/// </summary>
internal sealed class Payments(Uri address, Faults faults) : IDisposable
{
    private readonly HttpClient _client = new() { BaseAddress = address };
    private readonly HttpClient _limited = new(new SocketsHttpHandler { MaxConnectionsPerServer = 1 }) { BaseAddress = address };
    private int _calls;

    public async Task ChargeAsync()
    {
        var client = faults.IsOn("http-pool") ? _limited : _client;
        using var response = await client.PostAsync($"/charges?takes={(int)ChooseTime().TotalMilliseconds}", null);
        response.EnsureSuccessStatusCode();
    }

    public void Dispose()
    {
        _client.Dispose();
        _limited.Dispose();
    }

    private TimeSpan ChooseTime()
    {
        if (faults.IsOn("downstream") && Interlocked.Increment(ref _calls) % 3 == 0)
        {
            return TimeSpan.FromSeconds(0.5 * faults.Strength);
        }

        if (faults.IsOn("database-pool"))
        {
            return Store.SmallPool * faults.TooLong;
        }

        return faults.IsOn("http-pool") ? faults.TooLong : TimeSpan.FromMilliseconds(20);
    }
}

/// <summary>The payment service. It is a second process, so that the shop's faults don't slow it down.</summary>
internal static class PaymentService
{
    public const string Argument = "--payments=true";

    /// <summary>Starts the process. It prints its address, and ends with this one.</summary>
    public static Process Start()
    {
        var program = Environment.ProcessPath!;
        var isDotnet = Path.GetFileNameWithoutExtension(program) == "dotnet";
        string[] arguments = isDotnet ? [typeof(PaymentService).Assembly.Location, Argument] : [Argument];
        return Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    }

    public static async Task RunAsync(WebApplicationBuilder builder)
    {
        // With the shop's name, it would look like a replica of the shop.
        if (OperatingSystem.IsLinux())
        {
            await File.WriteAllTextAsync("/proc/self/comm", "Payments");
        }

        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.MapPost("/charges", (int takes) => Task.Delay(takes));
        await app.StartAsync();
        Console.WriteLine(app.Urls.First());
        await Console.OpenStandardInput().CopyToAsync(Stream.Null);
    }
}
