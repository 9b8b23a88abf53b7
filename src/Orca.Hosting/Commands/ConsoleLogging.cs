using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Orca.Hosting.Commands;

/// <summary>The log of a program whose console shows a run: on standard error, where it doesn't mix with the results.</summary>
internal static class ConsoleLogging
{
    /// <summary>Configures the log.</summary>
    /// <param name="logging">The host's log.</param>
    /// <param name="lowest">The lowest level of messages to show.</param>
    /// <param name="isOnce">Whether tests run only once. Their author then wants to see what they log, and the stack traces of their exceptions.</param>
    public static void Configure(ILoggingBuilder logging, LogLevel lowest, bool isOnce)
    {
        logging
            .AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (!isOnce, "HH:mm:ss "))
            .SetMinimumLevel(isOnce && lowest > LogLevel.Information ? LogLevel.Information : lowest)
            .AddFilter("Microsoft", LogLevel.Warning)
            .Services.Configure<ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        if (isOnce)
        {
            logging.AddFilter(nameof(Orca), lowest).AddFilter($"{nameof(Orca)}.{nameof(Execution)}", LogLevel.Information).AddFilter($"{nameof(Orca)}.LambdaTest", LogLevel.Information);
        }
    }
}
