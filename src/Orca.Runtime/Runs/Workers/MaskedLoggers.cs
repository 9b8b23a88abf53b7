using Microsoft.Extensions.Logging;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Runs.Workers;

/// <summary>Hides secrets in what tests and the engine log. An event with a secret becomes plain text; all others keep their structure.</summary>
internal sealed class MaskedLoggers(ILoggerFactory loggers, SecretMask mask) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new MaskedLogger(loggers.CreateLogger(mask.Hide(categoryName)), mask);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // The loggers belong to the host.
    }

    private sealed class MaskedLogger(ILogger inner, SecretMask mask) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => HasSecret(state) || HasSecretValue(state) ? inner.BeginScope(mask.Hide($"{state}")) : inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!inner.IsEnabled(logLevel))
            {
                return;
            }

            using var secrets = UserLoop.HideCurrentSecrets();

            // What the host's loggers send isn't the user's.
            var outside = default(FlowSwitch);
            using var flow = UserLoop.LeaveFlow(ref outside);
            var text = formatter(state, exception);
            if (HasSecret(text) || HasSecret(exception) || HasSecretValue(state))
            {
                inner.Log(logLevel, eventId, mask.Hide(exception is null ? text : $"{text}\n{exception}"), null, static (hidden, _) => hidden);
            }
            else
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
        }

        private bool HasSecret(object? value) => value?.ToString() is { } text && mask.Hide(text) != text;

        private bool HasSecretValue(object? state) => state is IEnumerable<KeyValuePair<string, object?>> values && values.Any(pair => HasSecret(pair.Value));
    }
}
