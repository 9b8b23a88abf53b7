using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orca;

namespace Parcels;

public sealed class Startup : ILoadTestStartup
{
    public void ConfigureServices(IServiceCollection services, IConfiguration parameters) => services.AddScoped<Parcel>();
}

/// <summary>Delivers its stamp when its scope ends, so the queue's counts are right only if each iteration has a scope.</summary>
public sealed class Parcel(QueueMeter meter) : IDisposable
{
    public string? Stamp { get; set; }

    public void Dispose() => meter.Received(Stamp);
}

[LoadTest("send")]
public sealed class SendLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        var parcel = user.Services.GetRequiredService<Parcel>();
        user.Check("scoped", parcel.Stamp is null && parcel == user.Services.GetRequiredService<Parcel>());
        parcel.Stamp = user.Stamp("parcels");
        user.Withdraw(user.Stamp("parcels"));
        await user.Http.GetStringAsync("/", ct);
    }
}
