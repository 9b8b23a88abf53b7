using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;

namespace Orca.Execution.Scenarios;

/// <summary>The scopes of a scenario's users. It disposes each once, also if its iteration never ends. Thread-safe.</summary>
internal sealed class ServiceScopes(IServiceProvider? services)
{
    private readonly ConcurrentDictionary<IServiceScope, Lazy<Task>> _disposals = new();
    private Exception? _failure;

    /// <summary>Gets whether all scopes so far have been disposed without an exception.</summary>
    public bool AreClosed => _disposals.IsEmpty && _failure is null;

    /// <summary>Returns the services of the scope in a user's field, which it fills if needed.</summary>
    public IServiceProvider Open(ref IServiceScope? field)
    {
        if (Volatile.Read(ref field) is { } open)
        {
            return open.ServiceProvider;
        }

        var scope = services!.CreateScope();
        _disposals[scope] = new(() => DisposeAsync(scope));
        if (Interlocked.CompareExchange(ref field, scope, null) is not { } other)
        {
            return scope.ServiceProvider;
        }

        // A parallel branch of the iteration was first.
        _ = CloseAsync(ref scope);
        return other.ServiceProvider;
    }

    /// <summary>Disposes the scope in a user's field, if any. Never throws, and <see cref="CloseAllAsync"/> waits for it too.</summary>
    public Task CloseAsync(ref IServiceScope? field) =>
        Interlocked.Exchange(ref field, null) is { } scope && _disposals.TryGetValue(scope, out var disposal)
            ? disposal.Value
            : Task.CompletedTask;

    /// <summary>Disposes the remaining scopes, and throws the first exception of any disposal.</summary>
    public async Task CloseAllAsync()
    {
        await Task.WhenAll(_disposals.Values.Select(disposal => disposal.Value));
        if (Interlocked.Exchange(ref _failure, null) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private async Task DisposeAsync(IServiceScope scope)
    {
        try
        {
            await new AsyncServiceScope(scope).DisposeAsync();
        }
        catch (Exception e)
        {
            Interlocked.CompareExchange(ref _failure, e, null);
        }

        _disposals.TryRemove(scope, out _);
    }
}
