using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Failures;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Blazor.Acting;

/// <summary>What one step waits for, and until when. Its callers hold the screen's lock.</summary>
internal sealed class Expectation(VirtualUser user, string step, string? until)
{
    private readonly long _began = user.Context.Clock.GetTimestamp();
    private readonly string? _until = until is null ? null : ShownText.Collapse(until);

    // The page's text, if that had the expected one before the action.
    private string? _unchanged;
    private int _loads;

    public string Step => step;

    public string? Until => _until;

    public bool MayBeRefused { get; init; }

    /// <summary>Gets or sets the forms that the action may have sent.</summary>
    public List<Node> Forms { get; set; } = [];

    /// <summary>Gets or sets whether one of them was certainly submitted.</summary>
    public bool HasSubmitted { get; set; }

    /// <summary>Gets the errors that the page showed before the user filled anything.</summary>
    public List<Node> OldErrors { get; init; } = [];

    /// <summary>Gets the last step that was refused, and the errors that refusals have left on the page.</summary>
    public (string Step, List<Node> Errors)? LastRefusal { get; init; }

    public TimeSpan Left => user.Http.Timeout < TimeSpan.Zero
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromTicks(Math.Max(0, (user.Http.Timeout - user.Context.Clock.GetElapsedTime(_began)).Ticks));

    public void Begin(Screen screen)
    {
        screen.TextBefore = Shown.Blocks(screen.Top);
        if (_until is not null && ShownText.Collapse(screen.TextBefore) is var text && text.Contains(_until, StringComparison.Ordinal))
        {
            _unchanged = text;
        }
    }

    /// <summary>Notes that another page was loaded, which counts as a change.</summary>
    public void Loaded() => (_unchanged, Forms) = (null, []);

    /// <summary>Counts a load, so that pages that send the user to each other end.</summary>
    public Navigation Forward(Navigation next) =>
        ++_loads <= Limits.Forwards ? next : throw Limits.Exceeded(next.Address, Limits.Forwards, "navigations in a row", "");

    public bool IsShown(Screen screen)
    {
        var text = Shown.Text(screen.Top);
        _unchanged = text == _unchanged ? _unchanged : null;
        return _unchanged is null && text.Contains(_until!, StringComparison.Ordinal);
    }

    /// <summary>Lists the errors that this action caused. Another attempt can cause those of a refusal again, without a render.</summary>
    public IEnumerable<Node> ListNewErrors(Node parent)
    {
        var repeated = LastRefusal is { } last && (HasSubmitted || last.Step == step) ? last.Errors : [];
        return Shown.Errors(parent).Except(OldErrors.Except(repeated));
    }

    /// <summary>Returns the new validation messages of the forms, or null.</summary>
    public string? FindRefusal(Screen screen)
    {
        var marks = Forms.Where(form => form.Top == screen.Top).SelectMany(ListNewErrors).Distinct().ToList();
        var lines = marks.Where(mark => !marks.Exists(other => other != mark && other.Path().Contains(mark)))
            .Select(Shown.Text).Where(text => text.Length > 0).Distinct().ToList();
        if (lines.Count > 0)
        {
            return string.Join(' ', lines.Take(5));
        }

        return marks is [var first, ..] ? $"(no message; marked as invalid: {first["name"] ?? first["id"] ?? first.Name})" : null;
    }

    public TimeoutException TimedOut(Screen screen, bool isInteractive)
    {
        var (page, time) = (screen.Address.AbsolutePath, FormattableString.Invariant($"{user.Http.Timeout.TotalSeconds} s"));
        if (!isInteractive)
        {
            return new($"{page} wasn't interactive within {time}.");
        }

        if (_until is null)
        {
            return new($"The handler of {Quotes.Of(step)} on {page} hasn't ended within {time}. If it waits for the user, pass until.");
        }

        if (_unchanged is not null)
        {
            return new($"{page} showed {Quotes.Of(_until)} before {Quotes.Of(step)}, and hasn't changed within {time}. "
                + "Wait for a new text.");
        }

        var instead = FindRefusal(screen) is { } refusal ? $"It shows {Quotes.Of(refusal, 160)}." : screen.Find(null).DescribeShown();
        return new($"No text {Quotes.Of(_until)} on {page} within {time}. {instead}");
    }
}
