using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>What changes a tab's page after it has loaded. Orca.Blazor has the one implementation.</summary>
internal abstract class Interactivity
{
    /// <summary>Gets whether the current page is interactive. If not, only <see cref="ArriveAsync"/> is called.</summary>
    public abstract bool IsActive { get; }

    public abstract PageSource Page { get; }

    public abstract string? Refusal { get; }

    public abstract Finder Find(string? within);

    public abstract void Fill(Filling filling);

    /// <summary>Sends what was filled, thinks, and does something as a step.</summary>
    public abstract Task ActAsync(Gesture gesture, CancellationToken ct);

    /// <summary>Ends a navigation of the ordinary tab: it waits until the new page is interactive.</summary>
    public abstract Task ArriveAsync(string step, string? until, CancellationToken ct);
}

/// <summary>Values or a file for a field.</summary>
internal sealed record Filling(string Field, string? Within, IReadOnlyList<string> Values, Upload? File = null)
{
    /// <summary>Gets whether the next filling adds another file, so that the page is told of them together.</summary>
    public bool HasMoreFiles { get; init; }
}

/// <summary>What a user does. The text is what it clicks, the field that gets the key, or the address.</summary>
internal sealed record Gesture(GestureKind Kind, string Text, string? Until, string Key = "Enter")
{
    public string? Within { get; init; }

    public double Pause { get; init; }

    public bool MayBeRefused { get; init; }
}

internal enum GestureKind
{
    Open,
    Click,
    Submit,
    Press,
    Wait,
}
