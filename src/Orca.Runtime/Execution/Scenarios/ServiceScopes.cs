using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;

namespace Orca.Execution.Scenarios;

/// <summary>The scopes of a scenario's users. It disposes each once, also if its iteration never ends. Thread-safe.</summary>
internal sealed class ServiceScopes(IServiceProvider? services)
{
    private readonly ConcurrentDictionary<IServiceScope, Lazy<Task<Exception?>>> _disposals = new();
    private Exception? _failure;
    private long _iterations;
    private long _succeeded;

    /// <summary>Gets how many scopes of finished iterations there were, and how many of their disposals threw or haven't ended.</summary>
    public (long All, long Failed) OfIterations => (_iterations, _iterations - _succeeded);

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

    /// <summary>Disposes the scope in a user's field, if any, and returns its exception instead of throwing it.</summary>
    public Task<Exception?> CloseAsync(ref IServiceScope? field) =>
        Interlocked.Exchange(ref field, null) is { } scope && _disposals.TryGetValue(scope, out var disposal)
            ? disposal.Value
            : Task.FromResult<Exception?>(null);

    /// <summary>Disposes the scope of a finished iteration, and counts it. Never throws.</summary>
    public async Task CloseIterationAsync(IServiceScope? scope, Func<bool> isFailureExcused)
    {
        Interlocked.Increment(ref _iterations);
        if (await CloseAsync(ref scope) is null || isFailureExcused())
        {
            Interlocked.Increment(ref _succeeded);
        }
    }

    /// <summary>Disposes the remaining scopes, and throws the first exception of any disposal.</summary>
    public async Task CloseAllAsync()
    {
        await Task.WhenAll(_disposals.Values.Select(disposal => disposal.Value));
        if (Interlocked.Exchange(ref _failure, null) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private async Task<Exception?> DisposeAsync(IServiceScope scope)
    {
        try
        {
            await new AsyncServiceScope(scope).DisposeAsync();
            return null;
        }
        catch (Exception e)
        {
            Interlocked.CompareExchange(ref _failure, e, null);
            return e;
        }
        finally
        {
            _disposals.TryRemove(scope, out _);
        }
    }
}
