using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Orca.Results;

namespace Orca.Outputs.Sinks;

/// <summary>Calls the methods of one sink in order, one at a time, in a separate loop.</summary>
internal sealed class SinkQueue : IAsyncDisposable
{
    /// <summary>The maximum number of waiting intervals.</summary>
    public const int Limit = 256;

    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(5);

    private readonly IRunSink _sink;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>(new() { SingleReader = true });
    private readonly CancellationTokenSource _canceled = new();
    private readonly Task _loop;
    private int _intervalsWaiting;
    private long _intervalsLeftOut;
    private volatile Problem? _failure;

    public SinkQueue(IRunSink sink, TimeProvider clock, ILogger logger)
    {
        (_sink, _clock, _logger) = (sink, clock, logger);
        _loop = RunAsync();
    }

    public void Begin(RunStarted started) => Enqueue((sink, ct) => sink.BeginAsync(started, ct));

    public void Interval(RunInterval interval)
    {
        if (Interlocked.Increment(ref _intervalsWaiting) > Limit)
        {
            Interlocked.Decrement(ref _intervalsWaiting);
            if (Interlocked.Increment(ref _intervalsLeftOut) == 1)
            {
                _logger.SinkFellBehind(_sink.Name, Limit);
            }

            return;
        }

        Enqueue((sink, ct) => sink.IntervalAsync(interval, ct), isCounted: true);
    }

    /// <summary>Adds an interval even if the queue is full. Used for the intervals of an earlier leader, and for the last ones of a run, which all come at once.</summary>
    public void Kept(Func<RunInterval> interval) => Enqueue((sink, ct) => sink.IntervalAsync(interval(), ct));

    /// <summary>Adds an event. There is no limit, because thousands of drones join at once, and the report keeps all events.</summary>
    public void Event(RunEvent happened) => Enqueue((sink, ct) => sink.EventAsync(happened, ct));

    /// <summary>Sends the report, and waits until the sink is done, up to the timeout.</summary>
    public async Task<IReadOnlyList<Problem>> EndAsync(RunReport report, TimeSpan timeout, CancellationToken ct)
    {
        Enqueue((sink, token) => sink.EndAsync(report, token));
        _calls.Writer.TryComplete();
        Problem? unfinished = null;
        try
        {
            await _loop.WaitAsync(timeout, _clock, ct);
        }
        catch (TimeoutException)
        {
            _logger.SinkGivenUp(_sink.Name, timeout);
            unfinished = new Problem($"Sink '{_sink.Name}' didn't finish within {timeout.TotalSeconds:0.#} s after the run and was canceled.");
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            unfinished = new Problem($"Sink '{_sink.Name}' was canceled, because the run was interrupted.");
        }

        if (unfinished is not null)
        {
            await _canceled.CancelAsync();
        }

        List<Problem> problems = [];
        if (_failure is { } failure)
        {
            problems.Add(failure);
        }
        else if (unfinished is not null)
        {
            problems.Add(unfinished);
        }

        if (Interlocked.Read(ref _intervalsLeftOut) is > 0 and var intervals)
        {
            problems.Add(new Problem(
                $"Sink '{_sink.Name}' was too slow for the run: it didn't receive {intervals} interval{(intervals == 1 ? "" : "s")}."));
        }

        return problems;
    }

    public async ValueTask DisposeAsync()
    {
        _calls.Writer.TryComplete();
        await _canceled.CancelAsync();
        try
        {
            await _loop.WaitAsync(DisposeTimeout, _clock);
        }
        catch (TimeoutException)
        {
            // The sink ignores the cancellation. Its loop ends when the sink returns.
            _logger.SinkGivenUp(_sink.Name, DisposeTimeout);
            return;
        }

        _canceled.Dispose();
    }

    private void Enqueue(Func<IRunSink, CancellationToken, ValueTask> call, bool isCounted = false) =>
        _calls.Writer.TryWrite(new(isCounted, call));

    private async Task RunAsync()
    {
        // ReadAllAsync would continue on the thread pool instead of the caller's context.
        while (await _calls.Reader.WaitToReadAsync())
        {
            if (!_calls.Reader.TryRead(out var next))
            {
                continue;
            }

            var (isCounted, call) = next;
            if (_failure is null && !_canceled.IsCancellationRequested)
            {
                await CallAsync(call);
            }

            if (isCounted)
            {
                Interlocked.Decrement(ref _intervalsWaiting);
            }
        }
    }

    private async Task CallAsync(Func<IRunSink, CancellationToken, ValueTask> call)
    {
        try
        {
            await call(_sink, _canceled.Token);
        }
        catch (OperationCanceledException) when (_canceled.IsCancellationRequested)
        {
        }
        catch (Exception error)
        {
            _failure = new Problem(
                $"Sink '{_sink.Name}' failed with {error.GetType().Name}: {error.Message.TrimEnd('.')}. "
                + "It received nothing more of this run.");
            _logger.SinkFailed(_sink.Name, error.Message);
        }
    }

    private readonly record struct Call(bool IsCounted, Func<IRunSink, CancellationToken, ValueTask> Make);
}
