using Orca.Results;

namespace Orca.Outputs.Views;

/// <summary>Adds colors to text, if enabled.</summary>
internal sealed class ConsoleColors(bool color)
{
    public string Good(string text) => Paint(text, "32");

    public string Bad(string text) => Paint(text, "31");

    public string Doubtful(string text) => Paint(text, "33");

    public string Strong(string text) => Paint(text, "1");

    public string Faint(string text) => Paint(text, "2");

    public string Paint(string text, Tone tone) => tone switch
    {
        Tone.Faint => Faint(text),
        Tone.Strong => Strong(text),
        Tone.Good => Good(text),
        Tone.Doubtful => Doubtful(text),
        Tone.Bad => Bad(text),
        _ => text,
    };

    public string Mark(bool passed) => passed ? Good("✓") : Bad("✗");

    public string Verdict(Verdict verdict) => verdict switch
    {
        Results.Verdict.Passed => Good("✓ PASSED"),
        Results.Verdict.Failed => Bad("✗ FAILED"),
        _ => Doubtful($"! {verdict.ToString().ToUpperInvariant()}"),
    };

    /// <summary>Makes a path clickable, even if the terminal wraps it.</summary>
    public string Link(string text, string path) => color ? $"\u001b]8;;{new Uri(Path.GetFullPath(path)).AbsoluteUri}\u001b\\{text}\u001b]8;;\u001b\\" : text;

    private string Paint(string text, string code) => color && text.Length > 0 ? $"\u001b[{code}m{text}\u001b[0m" : text;
}
