namespace Orca.Diagnostics.Model;

/// <summary>What a run watches its target for.</summary>
internal enum WatchGoal
{
    /// <summary>Why it is slow.</summary>
    Diagnosis,

    /// <summary>Its work for each request.</summary>
    Counts,
    Both,
}
