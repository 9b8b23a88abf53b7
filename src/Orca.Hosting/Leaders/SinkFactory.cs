using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orca.Results;

namespace Orca.Hosting.Leaders;

/// <summary>Creates a host's sinks again for each of several runs, because a sink serves one run. They are disposed with the host.</summary>
internal sealed class SinkFactory(IServiceCollection registered, IServiceProvider services) : IAsyncDisposable, IDisposable
{
    private readonly ConcurrentDictionary<IRunSink, bool> _created = new(ReferenceEqualityComparer.Instance);

    public IRunSink[] Create() =>
        [.. registered.Where(service => service.ServiceType == typeof(IRunSink) && !service.IsKeyedService).Select(service => service.ImplementationInstance as IRunSink ?? Create(service))];

    public async ValueTask DisposeAsync()
    {
        foreach (var sink in _created.Keys.Where(sink => sink is IAsyncDisposable && _created.TryRemove(sink, out _)))
        {
            await ((IAsyncDisposable)sink).DisposeAsync().ConfigureAwait(false);
        }

        Dispose();
    }

    public void Dispose() => _created.Keys.OfType<IDisposable>().ToList().ForEach(sink => sink.Dispose());

    private IRunSink Create(ServiceDescriptor service)
    {
        var sink = (IRunSink)(service.ImplementationFactory?.Invoke(services) ?? ActivatorUtilities.CreateInstance(services, service.ImplementationType!));
        _created.TryAdd(sink, true);
        return sink;
    }
}
