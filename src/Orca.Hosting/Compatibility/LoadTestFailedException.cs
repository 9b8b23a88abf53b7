using System.ComponentModel;
using Orca.Hosting;

namespace Orca;

public sealed partial class LoadTestFailedException
{
    /// <summary>Gets the result. Only <see cref="RunOnceResult.EnsurePassed"/> sets it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public RunOnceResult Result { get; internal init; } = null!;
}
