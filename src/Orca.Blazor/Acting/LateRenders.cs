using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;

namespace Orca.Blazor.Acting;

/// <summary>Checks the guess that a silence has ended a step: it watches whether the page's text changes until the next action.</summary>
internal sealed class LateRenders
{
    // A user that doesn't think would never see a late render. So in one of this many iterations, it looks for a while.
    private const int Sampled = 50;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    // What comes later is more likely a message that fades, or another user's doing.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    private readonly VirtualUser _user;
    private readonly Screen _screen;
    private readonly string _step;
    private readonly long _since;
    private readonly int _text;
    private readonly bool _waits;
    private bool _isLate;

    /// <summary>Begins to watch. The caller holds the screen's lock.</summary>
    public LateRenders(VirtualUser user, Screen screen, string step, long since)
    {
        (_user, _screen, _step, _since, _text, _waits) = (user, screen, step, since, TextOf(screen), user.Iteration % Sampled == 0);
        screen.OnRender = Rendered;
    }

    private TimeSpan Watched => _user.Context.Clock.GetElapsedTime(_since);

    public async ValueTask EndAsync()
    {
        try
        {
            if (_waits && !_isLate && Shortest - Watched is { Ticks: > 0 } rest)
            {
                await _user.ThinkAsync(rest);
            }
        }
        finally
        {
            lock (_screen.Lock)
            {
                _screen.OnRender = null;
            }
        }

        if (!_isLate && (_waits || Watched >= Shortest))
        {
            _user.PageMeter.Watched(_step, wasLate: false);
        }
    }

    private static int TextOf(Screen screen) => Shown.Text(screen.Top).GetHashCode(StringComparison.Ordinal);

    private void Rendered()
    {
        if (Watched > Longest)
        {
            _screen.OnRender = null;
        }
        else if (TextOf(_screen) != _text)
        {
            (_isLate, _screen.OnRender) = (true, null);
            _user.PageMeter.Watched(_step, wasLate: true);
        }
    }
}
