using Orca.Blazor.Acting;
using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;

namespace Orca.Blazor;

/// <summary>Gives a tab a circuit whenever its page asks for one, and decides when each step is over. Not thread-safe.</summary>
/// <remarks>
/// <code>
/// events ─▶ handlers complete ─▶ last render ─▶ silence ─▶ watched for late renders
/// ├──────────────── the step ──────────────┤├──────────── think time ────────────┤
/// </code>
/// With <c>until</c>, a step ends with the batch that shows the text.
/// </remarks>
internal sealed partial class BlazorTab(VirtualUser user, Tab tab, Answers answers) : Interactivity
{
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromMilliseconds(100);

    // Under a timer, renders never stop.
    private static readonly TimeSpan LongestSettling = TimeSpan.FromSeconds(2);

    private readonly List<Filling> _fillings = [];
    private Session? _session;
    private LateRenders? _watch;
    private Task _closing = Task.CompletedTask;
    private string? _refusal;
    private (string Step, List<Node> Errors)? _lastRefusal;
    private bool _isClosed;

    public Answers Answers => answers;

    public Screen Screen => _session!.Screen;

    public override bool IsActive => _session is { Circuit.HasRoots: true } session && session.Screen.Loaded == tab.Page;

    public override PageSource Page => Screen.View.Page;

    public override string? Refusal => _refusal;

    private Circuit Circuit => _session!.Circuit;

    private TimeProvider Clock => user.Context.Clock;

    public override Finder Find(string? within)
    {
        Screen.ThrowIfFailed();
        return Screen.Find(within);
    }

    public override void Fill(Filling filling)
    {
        if (_fillings is [.., { File: not null } last] && filling.File is not null && last.Field == filling.Field)
        {
            _fillings[^1] = last with { HasMoreFiles = true };
        }
        else if (_fillings is [])
        {
            // Only the first, because a later field may appear once the earlier ones are sent.
            Find(filling.Within).Field(filling.Field);
        }

        _fillings.Add(filling);
    }

    public override async Task ActAsync(Gesture gesture, CancellationToken ct)
    {
        if (gesture.Kind != GestureKind.Open || !Screen.IsFailureKnown)
        {
            Screen.ThrowIfFailed();
        }

        if (gesture.Kind == GestureKind.Wait)
        {
            await WaitAsync(gesture, ct);
            return;
        }

        var oldErrors = await SendFillingsAsync(gesture, ct);
        await WebPage.ThinkAsync(user, gesture.Pause);
        await EndWatchAsync();
        if (gesture.Kind == GestureKind.Open)
        {
            var to = WebPage.Resolve(user, gesture.Text);
            var typed = new Navigation(to) { Fragment = Addresses.FragmentOf(gesture.Text) };
            await RunAsync(user.PageMeter.NameOf(to), "open", expected => LoadAsync(typed, expected, ct));
            return;
        }

        Screen.ThrowIfFailed();
        if (Screen.Wanted is { } wanted)
        {
            // The server has left the page while the user was thinking or typing.
            var arrival = user.PageMeter.NameOf(wanted.Address);
            await user.InStepAsync(arrival, () => FinishAsync(new(user, arrival, until: null), isOpening: false, ct));
            await EndWatchAsync();
        }

        var session = IsActive ? _session! : throw new PageException($"The server has left the page for {tab.Page.Place} meanwhile.");
        var target = session.Find(gesture);
        await RunAsync(NameOf(gesture), gesture.Kind == GestureKind.Click ? "click" : "press", expected =>
        {
            session.Circuit.Connection.Trace.Expect();
            session.Perform(gesture, target, expected);
            return FinishAsync(expected, isOpening: false, ct);
        });

        Task RunAsync(string name, string verb, Func<Expectation, Task> act) => user.InStepAsync(name, () =>
        {
            user.PageMeter.Transcribe(() => $"{verb} '{name}'" + (gesture.Until is { } until ? $" until {Quotes.Of(until)}" : ""));
            _refusal = null;
            return act(new(user, name, gesture.Until)
            {
                MayBeRefused = gesture.MayBeRefused,
                OldErrors = oldErrors,
                LastRefusal = _lastRefusal,
            });
        });
    }

    public override async Task ArriveAsync(string step, string? until, CancellationToken ct)
    {
        var expected = new Expectation(user, step, until);
        await AttachAsync(expected, ct);
        await FinishAsync(expected, isOpening: true, ct);
    }

    /// <summary>Closes the tab. Throws an error of the circuit that the test hasn't met yet.</summary>
    public async ValueTask CloseAsync()
    {
        var screen = _session?.Screen;
        await EndWatchAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isClosed = true;
        Leave();
        await _closing;
        if (screen is { IsFailureKnown: false })
        {
            screen.ThrowIfFailed();
        }

        if (_fillings is [var unsent, ..])
        {
            throw new PageException($"What was filled into {Quotes.Of(unsent.Field)} was never sent. Click, or call WaitForTextAsync.");
        }
    }

    private string NameOf(Gesture gesture) => gesture.Kind switch
    {
        GestureKind.Click => PageUsers.Fold(gesture.Text),
        GestureKind.Press => $"{gesture.Key} in {PageUsers.Fold(gesture.Text)}",
        _ => $"Submit {user.PageMeter.NameOf(Screen.Address)}",
    };

    private async Task WaitAsync(Gesture gesture, CancellationToken ct)
    {
        await WebPage.ThinkAsync(user, gesture.Pause);
        await EndWatchAsync();
        var name = $"Wait for {PageUsers.Fold(gesture.Until!)}";
        await user.InStepAsync(name, async () =>
        {
            var expected = new Expectation(user, name, gesture.Until);
            lock (Screen.Lock)
            {
                if (_fillings.Count > 0)
                {
                    expected.Begin(Screen);
                }
            }

            await SendFillingsAsync(gesture, ct);
            await FinishAsync(expected, isOpening: false, ct);
        });
    }

    /// <summary>Returns the validation messages that the page had before.</summary>
    private async Task<List<Node>> SendFillingsAsync(Gesture gesture, CancellationToken ct)
    {
        Filling[] fillings = [.. _fillings];
        _fillings.Clear();
        await (fillings is [] ? default : EndWatchAsync());
        List<Node> oldErrors;
        lock (Screen.Lock)
        {
            oldErrors = Shown.Errors(Screen.Top);
            Circuit.ForgetRunning();
        }

        foreach (var filling in fillings)
        {
            await _session!.Filler.FillAsync(filling, ct);
        }

        if (gesture.Kind is GestureKind.Click or GestureKind.Wait && !_session!.KeepsFocus(gesture))
        {
            await _session!.Filler.CommitAsync(ct);
        }

        return oldErrors;
    }

    private ValueTask EndWatchAsync()
    {
        (var watch, _watch) = (_watch, null);
        return watch?.EndAsync() ?? default;
    }

    private async Task LoadAsync(Navigation navigation, Expectation expected, CancellationToken ct)
    {
        await tab.NavigateAsync(navigation, expected.MayBeRefused && navigation.Fields is not null, ct);
        expected.Loaded();
        await AttachAsync(expected, ct);
        await FinishAsync(expected, isOpening: true, ct);
    }

    private async Task FinishAsync(Expectation expected, bool isOpening, CancellationToken ct)
    {
        if (!IsActive)
        {
            if (expected.Until is { } until)
            {
                tab.Find(within: null).EnsureText(until);
            }

            return;
        }

        var (screen, circuit) = (Screen, Circuit);
        var isShown = false;
        do
        {
            if (!await screen.WaitAsync(IsOver, expected.Left, ct))
            {
                lock (screen.Lock)
                {
                    throw expected.TimedOut(screen, circuit.IsInteractive);
                }
            }

            if (screen.TakeWanted() is { } navigation)
            {
                circuit.Connection.Trace.End(Clock.GetTimestamp());
                await LoadAsync(expected.Forward(navigation), expected, ct);
                return;
            }
        }
        while (!(isShown && !isOpening) && !await SettleAsync(expected, isShown, ct));

        circuit.Connection.Trace.End(Clock.GetTimestamp());
        if (!isShown)
        {
            Judge(expected);
        }

        bool IsOver()
        {
            isShown = isShown || (expected.Until is not null && circuit.IsInteractive && expected.IsShown(screen));
            return isShown || screen.Wanted is not null || (expected.Until is null ? circuit.IsIdle : IsRefused());
        }

        bool IsRefused() => expected.HasSubmitted && circuit.IsIdle && expected.FindRefusal(screen) is not null;
    }

    /// <summary>Waits for a silence, which doesn't count. Returns false if the server has asked for more work first.</summary>
    /// <remarks>A new page gets it also after its text is shown, because its components only then ask for links and viewports.</remarks>
    private async Task<bool> SettleAsync(Expectation expected, bool isShown, CancellationToken ct)
    {
        var (screen, circuit, completed) = (Screen, Circuit, Clock.GetTimestamp());
        var silence = ShortestSilence + (2 * circuit.Connection.RoundTrip);
        TimeSpan rest;
        while ((rest = silence - Clock.GetElapsedTime(Math.Max(screen.HeardAt, completed))) > TimeSpan.Zero
            && Clock.GetElapsedTime(completed) < LongestSettling + silence)
        {
            if (await screen.WaitAsync(() => screen.Wanted is not null || !(isShown || circuit.IsIdle), rest, ct))
            {
                return false;
            }
        }

        lock (screen.Lock)
        {
            var isEndless = rest > TimeSpan.Zero;
            var end = isShown || isEndless ? completed : Math.Max(completed, screen.RenderedAt);
            circuit.Connection.Trace.End(end);
            user.PageMeter.Discount(Clock.GetElapsedTime(end));
            if (expected.Until is null && isEndless)
            {
                user.PageMeter.Watched(expected.Step, wasLate: true);
            }
            else if (expected.Until is null)
            {
                _watch = new(user, screen, expected.Step, end);
            }
        }

        return true;
    }

    private void Judge(Expectation expected)
    {
        lock (Screen.Lock)
        {
            _refusal ??= expected.FindRefusal(Screen);
            if (_refusal is not null)
            {
                var stillShown = Shown.Errors(Screen.Top).Intersect(_lastRefusal?.Errors ?? []);
                _lastRefusal = (expected.Step, [.. stillShown, .. expected.ListNewErrors(Screen.Top)]);
            }
        }

        if (_refusal is not null && !expected.MayBeRefused)
        {
            var message = Quotes.Of(_refusal.TrimEnd('.'), 200);
            throw new FormRefusedException($"The form on {Screen.Address.AbsolutePath} was refused: {message}.");
        }

        if (expected.Until is { } until)
        {
            Find(within: null).EnsureText(until);
        }
    }
}
