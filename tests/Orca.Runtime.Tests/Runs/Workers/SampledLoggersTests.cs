using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Runs.Workers;

namespace Orca.Tests.Runs.Workers;

public sealed class SampledLoggersTests
{
    private const string Secret = "made-up-Key-123";

    private readonly List<(bool IsError, string Text)> _sample = [];
    private readonly ILogger _logger;

    public SampledLoggersTests() => _logger =
        new SampledLoggers(NullLoggerFactory.Instance, new([Secret]), (isError, text) => _sample.Add((isError, text))).CreateLogger("test");

    [Fact]
    public void Log_ManyMessages_TakesTheFirstOfFiveTemplatesAndStillAnError()
    {
        Log(LogLevel.Information, "Fine {Value}", "0");
        foreach (var number in Enumerable.Range(0, 100))
        {
            Log(LogLevel.Warning, $"Kind {number / 10}: {{Value}}", $"{number}");
        }

        Log(LogLevel.Critical, "Broken {Value}", "cart", new IOException("Gone"));

        Assert.Equal(
            [.. Enumerable.Range(0, 5).Select(kind => (false, $"Kind {kind}: {kind * 10}")), (true, "Broken cart (IOException: Gone)")],
            _sample);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(290)]
    public void Log_SecretAlsoWhereTheTextIsCut_IsHidden(int position)
    {
        Log(LogLevel.Error, "{Value}", $"{new string('.', position)}\n{Secret}", new IOException(Secret));

        Assert.DoesNotMatch("made-up|\n|.{302}", Assert.Single(_sample).Text);
    }

    private void Log(LogLevel level, string template, string value, Exception? exception = null) =>
        LoggerMessage.Define<string>(level, default, template)(_logger, value, exception);
}
