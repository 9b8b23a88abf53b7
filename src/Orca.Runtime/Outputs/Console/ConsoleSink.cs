using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Console;

/// <summary>Writes a run as text: a line for each interval and event while it runs, and a summary at its end.</summary>
internal sealed class ConsoleSink : IRunSink
{
    private readonly TextWriter _target;
    private readonly ConsoleSinkOptions _options;
    private readonly ConsoleColors _ink;
    private readonly ConsoleProgress _progress;
    private readonly Func<int> _width;

    /// <summary>Creates a sink that writes lines to a text writer.</summary>
    /// <param name="target">The writer. The sink doesn't close it.</param>
    /// <param name="options">The options. Default: no colors, not quiet.</param>
    public ConsoleSink(TextWriter target, ConsoleSinkOptions? options = null)
        : this(target, options ?? new(), () => Column.LineWidth)
    {
    }

    internal ConsoleSink(TextWriter target, ConsoleSinkOptions options, Func<int> width)
    {
        (_target, _options, _width) = (target, options, width);
        _ink = new(_options.Color);
        _progress = new(_ink);
    }

    /// <inheritdoc/>
    public string Name => "console";

    /// <summary>Gets whether the writer has an encoding such as Latin-1. A user's writer isn't asked: many have no encoding.</summary>
    internal bool IsSingleByte { get; init; }

    /// <summary>Creates a sink for the process's standard output, with colors on a terminal unless <c>NO_COLOR</c> is set.</summary>
    /// <param name="quiet">Whether to write only the verdict at the end.</param>
    public static ConsoleSink ForStandardOutput(bool quiet = false)
    {
        var options = new ConsoleSinkOptions { Quiet = quiet, Color = Terminal.HasColor };
        return new(System.Console.Out, options, Terminal.HasEscapes ? TerminalWidth : () => Column.LineWidth)
        {
            IsSingleByte = Terminal.IsSingleByte,
        };
    }

    /// <inheritdoc/>
    public ValueTask BeginAsync(RunStarted started, CancellationToken ct) => WriteAsync(_options.Quiet ? [] : ConsoleProgress.Begin(started), ct);

    /// <inheritdoc/>
    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct) =>
        WriteAsync(_options.Quiet || interval.Correction ? [] : _progress.Interval(interval), ct);

    /// <inheritdoc/>
    public ValueTask EventAsync(RunEvent happened, CancellationToken ct) => WriteAsync(_options.Quiet ? [] : _progress.Event(happened), ct);

    /// <inheritdoc/>
    public ValueTask EndAsync(RunReport report, CancellationToken ct) =>
        WriteAsync((ink, width) => new ConsoleSummary(report, ink, width).Write(_options.Quiet), ct);

    /// <summary>Writes lines that are laid out for the sink's colors and width.</summary>
    internal ValueTask WriteAsync(Func<ConsoleColors, int, IEnumerable<string>> layOut, CancellationToken ct) =>
        WriteAsync(layOut(_ink, Math.Clamp(_width(), Column.LeastWidth, Column.LineWidth)), ct);

    // Some terminals report no width: assume a wide one.
    private static int TerminalWidth() => System.Console.WindowWidth is > 0 and var width ? width : Column.LineWidth;

    private async ValueTask WriteAsync(IEnumerable<string> lines, CancellationToken ct)
    {
        var text = string.Concat(lines.Select(line => PlainText.WithoutCommands(line) + _target.NewLine));
        text = IsSingleByte ? Terminal.WithAsciiMarks(text) : text;
        if (text.Length > 0)
        {
            await _target.WriteAsync(text.AsMemory(), ct);
            await _target.FlushAsync(ct);
        }
    }
}

/// <summary>Options of the console sink.</summary>
internal sealed record ConsoleSinkOptions
{
    /// <summary>Gets whether to write only the verdict, its reasons, and the path of the report at the end. Default: no.</summary>
    public bool Quiet { get; init; }

    /// <summary>Gets whether to use colors. Default: no.</summary>
    public bool Color { get; init; }
}
