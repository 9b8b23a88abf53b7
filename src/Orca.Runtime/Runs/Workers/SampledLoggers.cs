using Microsoft.Extensions.Logging;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Runs.Workers;

/// <summary>Takes a sample of a test's warnings and errors: the first message of each template, without secrets.</summary>
/// <param name="loggers">Gets all messages, as without the sample.</param>
/// <param name="mask">Hides the secrets.</param>
/// <param name="take">Gets whether a message of the sample is an error, and its text.</param>
internal sealed class SampledLoggers(ILoggerFactory loggers, SecretMask mask, Action<bool, string> take) : ILoggerFactory
{
    /// <summary>The limit for warnings, and that for errors. So early warnings leave room for a late error.</summary>
    public const int MostPerLevel = 5;

    private const int LongestText = 300;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _warnings = new(StringComparer.Ordinal);
    private readonly HashSet<string> _errors = new(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => new SampledLogger(loggers.CreateLogger(categoryName), this);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // The loggers belong to the host.
    }

    private HashSet<string> TemplatesOf(LogLevel level) => level == LogLevel.Warning ? _warnings : _errors;

    private bool Wants(LogLevel level) => level is >= LogLevel.Warning and < LogLevel.None && TemplatesOf(level).Count < MostPerLevel;

    private void Add<TState>(LogLevel level, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var template = state is IReadOnlyList<KeyValuePair<string, object?>> and [.., { Key: "{OriginalFormat}", Value: string format }]
            ? format
            : formatter(state, exception);
        lock (_lock)
        {
            if (!Wants(level) || !TemplatesOf(level).Add(template))
            {
                return;
            }
        }

        using var secrets = UserLoop.HideCurrentSecrets();

        // The mask wouldn't find a secret that is cut in two.
        var cause = exception is null ? "" : $" ({exception.GetType().Name}: {exception.Message})";
        var text = mask.Hide(formatter(state, exception) + cause);
        take(level > LogLevel.Warning, PlainText.OneLine(PlainText.Cut(text, LongestText)));
    }

    private sealed class SampledLogger(ILogger inner, SampledLoggers sample) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => sample.Wants(logLevel) || inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (sample.Wants(logLevel))
            {
                sample.Add(logLevel, state, exception, formatter);
            }

            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
