namespace Orca.Results.Text;

/// <summary>Markup that is safe to insert without escaping.</summary>
/// <param name="Markup">The markup.</param>
internal readonly record struct Trusted(string Markup)
{
    public static Trusted None => new("");

    /// <summary>Returns the markup if a condition is true, or else nothing.</summary>
    public static Trusted If(bool condition, string markup) => condition ? new(markup) : None;
}
