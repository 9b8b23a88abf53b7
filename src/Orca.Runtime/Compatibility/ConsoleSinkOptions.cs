using System.ComponentModel;

namespace Orca.Results.Console;

public sealed partial record ConsoleSinkOptions
{
    /// <summary>Use <see cref="Color"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool Colour { get => Color; init => Color = value; }
}
