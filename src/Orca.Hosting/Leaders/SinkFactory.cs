using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orca.Results;

namespace Orca.Hosting.Leaders;

/// <summary>Creates a host's sinks again for each of several runs, because a sink serves one run. Thread-safe.</summary>
/// <remarks>The sinks of a run that hasn't ended are disposed with the host.</remarks>
internal sealed class SinkFactory(IServiceCollection registered, IServiceProvider services) : IAsyncDisposable, IDisposable
{
    private readonly ConcurrentDictionary<IRunSink, bool> _created = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<IRunSink, IAsyncDisposable> _scopes = new(ReferenceEqualityComparer.Instance);

    public IRunSink[] Create() =>
    [
        .. registered.Where(service => service.ServiceType == typeof(IRunSink) && !service.IsKeyedService)
            .Select(service => service.ImplementationInstance as IRunSink ?? Create(service)),
        .. services.GetServices<ScopedSink>().DistinctBy(sink => sink.Type).Select(Create),
    ];

    /// <summary>Disposes a sink whose run has ended, if it was created for that run.</summary>
    public async Task ReleaseAsync(IRunSink sink)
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

    private IRunSink Create(ScopedSink registration)
    {
        var scope = services.CreateAsyncScope();
        var sink = (IRunSink)ActivatorUtilities.CreateInstance(scope.ServiceProvider, registration.Type);
        _created.TryAdd(sink, false);
        _scopes.TryAdd(sink, scope);
        return sink;
    }

    private IRunSink Create(ServiceDescriptor service)
    {
        var sink = (IRunSink)(service.ImplementationFactory?.Invoke(services) ?? ActivatorUtilities.CreateInstance(services, service.ImplementationType!));
        _created.TryAdd(sink, service.ImplementationFactory is not null);
        return sink;
    }
}
