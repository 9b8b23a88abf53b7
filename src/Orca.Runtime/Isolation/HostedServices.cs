using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Orca.Isolation;

/// <summary>Starts and stops a test's hosted services, in the order of .NET's generic host.</summary>
/// <remarks>The test brings its own copy of Microsoft.Extensions.Hosting.Abstractions, so its types are only known by name.</remarks>
internal sealed class HostedServices
{
    private const string Hosting = "Microsoft.Extensions.Hosting.";

    private readonly Type _contract;
    private readonly Type? _validator;
    private readonly HostLifetime _lifetime = new();
    private readonly Stack<object> _started = [];
    private readonly List<Task> _watching = [];

    private HostedServices(IServiceCollection registered, Type contract)
    {
        _contract = contract;
        _validator = registered.Select(service => service.ServiceType)
            .FirstOrDefault(type => type.FullName == "Microsoft.Extensions.Options.IStartupValidator");
        var lifetime = FindType("IHostApplicationLifetime")!;
        registered.TryAdd(ServiceDescriptor.Singleton(lifetime, _lifetime.Implement(lifetime)));
    }

    public static bool AreWanted(IServiceCollection registered) =>
        registered.Any(service => typeof(OrcaHostedServices).Equals(service.ServiceKey));

    public static IEnumerable<ServiceDescriptor> FindAll(IServiceCollection registered) =>
        registered.Where(service => !service.IsKeyedService && service.ServiceType.FullName == Hosting + "IHostedService");

    /// <summary>Adds what hosted services expect of a host. Returns null if there are none to start.</summary>
    public static HostedServices? Prepare(IServiceCollection registered) =>
        AreWanted(registered) && FindAll(registered).FirstOrDefault() is { } first ? new(registered, first.ServiceType) : null;

    public async Task StartAsync(IServiceProvider services, LoadTestContext context, CancellationToken ct)
    {
        _lifetime.StopRun = context.StopRun;
        _validator?.GetMethod("Validate")!.CreateDelegate<Action>(services.GetService(_validator))();
        var all = services.GetServices(_contract).OfType<object>().ToList();
        foreach (var service in all)
        {
            await CallAsync(service, "StartingAsync", ct);
        }

        foreach (var service in all)
        {
            _started.Push(service);
            await CallAsync(service, "StartAsync", ct);
            _watching.Add(WatchAsync(service));
        }

        foreach (var service in all)
        {
            await CallAsync(service, "StartedAsync", ct);
        }

        await _lifetime.Started.CancelAsync();
    }

    /// <summary>Stops all whose start has begun, and then throws the first exception. A second call does nothing.</summary>
    public async Task StopAsync(CancellationToken ct)
    {
        object[] all = [.. _started];
        _started.Clear();
        Exception? first = null;
        await TryAsync(_lifetime.Stopping.CancelAsync);
        foreach (var method in (string[])["StoppingAsync", "StopAsync", "StoppedAsync"])
        {
            foreach (var service in all)
            {
                await TryAsync(() => CallAsync(service, method, ct));
            }
        }

        await TryAsync(_lifetime.Stopped.CancelAsync);
        await Task.WhenAll(_watching);
        if (first is not null)
        {
            ExceptionDispatchInfo.Throw(first);
        }

        async Task TryAsync(Func<Task> call)
        {
            try
            {
                await call().WaitAsync(ct);
            }
            catch (Exception e)
            {
                first ??= e;
            }
        }
    }

    private Type? FindType(string name) => _contract.Assembly.GetType(Hosting + name);

    private Task CallAsync(object service, string name, CancellationToken ct)
    {
        var method = _contract.GetMethod(name) ?? FindType("IHostedLifecycleService")?.GetMethod(name);
        return method?.DeclaringType!.IsInstanceOfType(service) == true
            ? method.CreateDelegate<Func<CancellationToken, Task>>(service)(ct)
            : Task.CompletedTask;
    }

    private async Task WatchAsync(object service)
    {
        var background = FindType("BackgroundService")!;
        if (!background.IsInstanceOfType(service) || background.GetProperty("ExecuteTask")?.GetValue(service) is not Task running)
        {
            return;
        }

        try
        {
            await running.WaitAsync(_lifetime.Stopping.Token);
        }
        catch (Exception e)
        {
            _lifetime.Stop($"the hosted service {service.GetType().Name} threw {e.GetType().Name}: {e.Message}");
        }
    }
}
