using System.Text.RegularExpressions;

namespace Orca.Tests.Inputs;

/// <summary>An option or a key with a value, and the trace that it leaves if it takes effect.</summary>
/// <param name="Input">The option or key first, and then what it needs beside it. A tilde stands for a space inside a value.</param>
/// <param name="Trace">A pattern for the console, the written files, the target's log, and the keys in Redis.</param>
/// <param name="Batch">Probes of one batch share a run. Default: none, as for a value that makes the command fail once it is used.</param>
internal sealed record Probe(string Input, string Trace, string? Batch = null)
{
    public string Name => Input.Split(' ', '=')[0];

    /// <summary>Gets the name without the index or name of an item.</summary>
    public string Key => Name.Split(':')[0];

    public bool HasEffect(string evidence) => Regex.IsMatch(evidence, Trace, RegexOptions.Singleline);

    public bool IsNamed(string evidence) =>
        Regex.IsMatch(evidence, Name.StartsWith('-') ? $"'{Name}'" : $@"Orca:{Key}\b[^.]* no effect");

    public bool IsAnswered(string evidence) => IsNamed(evidence) || HasEffect(evidence);
}
