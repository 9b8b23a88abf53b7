using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Results;

namespace Orca.Hosting.Leaders;

/// <summary>Creates a host's sinks again for each of several runs, because a sink serves one run. Thread-safe.</summary>
/// <remarks>The sinks of a run that hasn't ended are disposed with the host.</remarks>
internal sealed class SinkFactory(IServiceCollection registered, IServiceProvider services) : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _clock = services.GetRequiredService<TimeProvider>();
    private readonly ILogger _logger = services.GetRequiredService<ILogger<LeaderService>>();
    private readonly ConcurrentDictionary<IRunSink, bool> _created = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<IRunSink, IAsyncDisposable> _scopes = new(ReferenceEqualityComparer.Instance);

    /// <summary>Creates the sinks of a run. If a constructor throws, it releases the earlier ones.</summary>
    public async Task<IRunSink[]> CreateAsync()
    {
        List<IRunSink> sinks = [];
        try
        {
            foreach (var service in registered.Where(service => service.ServiceType == typeof(IRunSink) && !service.IsKeyedService))
            {
                sinks.Add(service.ImplementationInstance as IRunSink ?? Create(service));
            }

            foreach (var registration in services.GetServices<ScopedSink>().DistinctBy(sink => sink.Type))
            {
                sinks.Add(await CreateAsync(registration).ConfigureAwait(false));
            }

            return [.. sinks];
        }
        catch
        {
            await ReleaseAsync(sinks).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Disposes the sinks that were created for a run. One that throws or hangs doesn't change the run's result.</summary>
    public Task ReleaseAsync(IEnumerable<IRunSink> sinks) => Task.WhenAll(sinks.Select(async sink =>
    {
        try
        {
            await Task.Run(() => ReleaseAsync(sink)).WaitAsync(DisposeTimeout, _clock).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            HostingLog.SinkNotDisposed(_logger, sink.GetType().Name, e.Message);
        }
    }));

    private async Task ReleaseAsync(IRunSink sink)
    {
        await using var scope = _scopes.TryRemove(sink, out var own) ? own : null;
        if (!_created.TryRemove(sink, out var isFromFactory) || sink is not (IAsyncDisposable or IDisposable))
        {
            return;
        }

        // A factory can return the same sink each time. Later runs need it, and the host disposes it.
        if (isFromFactory && services.GetServices<IRunSink>().Contains(sink, ReferenceEqualityComparer.Instance))
        {
            return;
        }

        if (sink is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync().ConfigureAwait(false);
            return;
        }

        ((IDisposable)sink).Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var sink in _created.Keys.Where(sink => sink is IAsyncDisposable && _created.TryRemove(sink, out _)))
        {
            await ((IAsyncDisposable)sink).DisposeAsync().ConfigureAwait(false);
        }

        Dispose();
    }

    public void Dispose() => _created.Keys.OfType<IDisposable>().ToList().ForEach(sink => sink.Dispose());

    private async Task<IRunSink> CreateAsync(ScopedSink registration)
    {
        var scope = services.CreateAsyncScope();
        try
        {
            var sink = (IRunSink)ActivatorUtilities.CreateInstance(scope.ServiceProvider, registration.Type);
            _created.TryAdd(sink, false);
            _scopes.TryAdd(sink, scope);
            return sink;
        }
        catch
        {
            await scope.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private IRunSink Create(ServiceDescriptor service)
    {
        var sink = (IRunSink)(service.ImplementationFactory?.Invoke(services) ?? ActivatorUtilities.CreateInstance(services, service.ImplementationType!));
        _created.TryAdd(sink, service.ImplementationFactory is not null);
        return sink;
    }
}
