using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orca.Outputs.Console;
using Orca.Results;

namespace Orca.Hosting.Live;

/// <summary>Shows a run on a terminal: the live view while the load runs, plain lines before it, and the summary after it.</summary>
internal sealed class LiveSink(ConsoleSink plain, LiveScreen screen, ConsoleCaptures captures, TimeProvider clock) : IRunSink
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly LiveState _state = new(clock);
    private CancellationTokenSource? _ended;
    private Task _drawing = Task.CompletedTask;

    public string Name => "live view";

    /// <summary>Shows the run of a leader in this view instead of in lines, if standard output is a terminal that can show it, and the configuration doesn't set the console. Call it before the host is built.</summary>
    public static void AddTo(OrcaLeaderBuilder leader, IConfiguration configuration)
    {
        if (Terminal.HasEscapes && configuration[$"{OrcaOptions.Section}:{nameof(OrcaOptions.Console)}"] is null)
        {
            var view = ForTerminal();
            leader.AddSink(_ => view).Services.Configure<OrcaOptions>(options => options.Console = ConsoleOutput.None);
        }
    }

    /// <summary>Creates the view for this process's terminal. Call it before loggers are created: they keep the console streams that they find.</summary>
    public static LiveSink ForTerminal()
    {
        var captures = ConsoleCaptures.Install();
        var screen = new LiveScreen(captures.Terminal, Terminal.HasColor, () => (Console.WindowWidth, Console.WindowHeight));
        return new(ConsoleSink.ForStandardOutput(), screen, captures, TimeProvider.System);
    }

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        _state.Begin(started);
        captures.Divert(_state.Add);
        AppDomain.CurrentDomain.ProcessExit += RestoreTerminal;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(ct);
        _drawing = DrawAsync(_ended.Token);
        return default;
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        _state.Add(interval);
        return default;
    }

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        _state.Add(happened);
        return _ended is null ? plain.EventAsync(happened, ct) : default;
    }

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        await CloseAsync().ConfigureAwait(false);
        await plain.EndAsync(report, ct).ConfigureAwait(false);
    }

    /// <summary>Gives the terminal back, also if no report comes.</summary>
    public async Task CloseAsync()
    {
        if (_ended is { } ended)
        {
            _ended = null;
            await ended.CancelAsync().ConfigureAwait(false);
            await _drawing.ConfigureAwait(false);
            AppDomain.CurrentDomain.ProcessExit -= RestoreTerminal;
            ended.Dispose();
        }
    }

    // Ends with the run, or when the leader stops waiting for this sink.
    private async Task DrawAsync(CancellationToken ct)
    {
        using var timer = new PeriodicTimer(Period, clock);
        try
        {
            do
            {
                if (_state.View() is { } view)
                {
                    screen.Draw(view);
                }
            }
            while (await timer.WaitForNextTickAsync(ct).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
        }
        finally
        {
            screen.Close();
            captures.Restore();
        }
    }

    // A process that ends during the run leaves the terminal usable.
    private void RestoreTerminal(object? sender, EventArgs e) => screen.Close();
}
