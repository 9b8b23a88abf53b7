using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Orca;

/// <summary>Contains a value, or the problems that prevented it.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public readonly struct Outcome<T>
    where T : class
{
    private readonly T? _value;
    private readonly ImmutableArray<Problem> _problems;

    private Outcome(T? value, ImmutableArray<Problem> problems) => (_value, _problems) = (value, problems);

    /// <summary>Gets the problems. Empty if there is a value.</summary>
    public ImmutableArray<Problem> Problems => _problems.IsDefault ? [] : _problems;

    /// <summary>Gets the value if there is one, or at least one problem.</summary>
    /// <param name="value">The value.</param>
    /// <param name="problems">The problems.</param>
    /// <returns>Whether there is a value.</returns>
    public bool TryGet([NotNullWhen(true)] out T? value, out ImmutableArray<Problem> problems)
    {
        (value, problems) = (_value, Problems);
        return value is not null;
    }

    /// <summary>Creates an outcome with an interface as its value, which C# doesn't convert implicitly.</summary>
    internal static Outcome<T> From(T value) => value;

    /// <summary>Creates an outcome with a value.</summary>
    public static implicit operator Outcome<T>(T value) => new(value, []);

    /// <summary>Creates an outcome with one problem.</summary>
    public static implicit operator Outcome<T>(Problem problem) => new(null, [problem]);

    /// <summary>Creates an outcome with problems, at least one.</summary>
    public static implicit operator Outcome<T>(ImmutableArray<Problem> problems) => new(null, problems);
}
