using Microsoft.Extensions.Logging;
using Orca.Execution;
using Orca.Execution.Engine;
using Orca.Isolation;

namespace Orca.Hosting;

/// <summary>Passes the log to the caller of <see cref="LoadTestHost"/>, and keeps the first exception that the engine logs.</summary>
internal sealed class RunOnceLog(RunOnceOptions options, RunOnceResult result, string category = "") : ILoggerProvider, ILogger
{
    private readonly ILogger? _inner = options.LoggerFactory?.CreateLogger(category);
    private readonly bool _isEngine = category == typeof(LoadEngine).FullName || category == typeof(ConstructedTest).FullName;

    public ILogger CreateLogger(string categoryName) => new RunOnceLog(options, result, categoryName);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => _inner?.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => _isEngine || logLevel >= LogLevel.Information || _inner?.IsEnabled(logLevel) == true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        _inner?.Log(logLevel, eventId, state, exception, formatter);
        lock (result)
        {
            if (_isEngine || eventId.Name == nameof(ExecutionLog.IterationFailed))
            {
                result.FirstException ??= exception?.ToString();
            }
            else if (_inner is null && IsEnabled(logLevel))
            {
                options.WriteLine?.Invoke($"{logLevel.ToString().ToLowerInvariant()}: {formatter(state, exception)}{(exception is null ? "" : Environment.NewLine)}{exception}");
            }
        }
    }

    public void Dispose()
    {
    }
}
