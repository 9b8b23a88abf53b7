namespace Orca.Results.Profiles;

/// <summary>The time that was spent on one stack, whose outermost frame comes first.</summary>
internal sealed record CallPath(IReadOnlyList<ProfileFrame> Frames, Spent Spent, double Time)
{
    /// <summary>Gets the application's innermost method, or null.</summary>
    public ProfileFrame? Own => Frames.LastOrDefault(frame => frame is { IsOwn: true, IsPlumbing: false });

    /// <summary>Returns the application's methods, and what the innermost one calls, without plumbing and direct recursion.</summary>
    public CallPath Fold()
    {
        var frames = Frames.Where(frame => !frame.IsPlumbing).ToList();
        var innermost = frames.FindLastIndex(frame => frame.IsOwn);
        var kept = frames.Where((frame, index) => frame.IsOwn || index > innermost).ToList();
        return this with { Frames = kept is [] ? [ProfileFrame.Framework] : [.. kept.Where(IsNew)] };

        bool IsNew(ProfileFrame frame, int index) => index == 0 || frame != kept[index - 1];
    }

    /// <summary>Folds further: of the libraries' frames, only the first and the landmarks remain, each once.</summary>
    public CallPath Outline(IReadOnlySet<ProfileFrame> landmarks)
    {
        var frames = Fold().Frames;
        var libraries = frames.Where(frame => !frame.IsOwn).Where((frame, index) => index == 0 || landmarks.Contains(frame));
        return this with { Frames = [.. frames.Where(frame => frame.IsOwn), .. libraries.Distinct()] };
    }
}

internal enum Spent
{
    Ran,
    Blocked,
    Awaited,
}

/// <summary>A method on a stack. See <see cref="ProfileNode"/>.</summary>
internal sealed record ProfileFrame(string Name, string? Line = null, string? Package = null, bool IsOwn = false, bool IsPlumbing = false)
{
    /// <summary>Gets what stands for a stack that has only plumbing.</summary>
    public static ProfileFrame Framework { get; } = new("(web server and runtime)");

    /// <summary>Gets the last frame of a thread that waits for a lock. Some runtimes leave none.</summary>
    public static ProfileFrame LockWait { get; } = new("(waiting for a lock)");

    public static ProfileFrame DatabaseLockWait { get; } = new("(waiting for the database's lock)");

    public static ProfileFrame Jit { get; } = new("(JIT compilation)");

    /// <summary>Gets its name, with its line or its package.</summary>
    public string Place => (Line ?? Package) is { } where ? $"{Name} ({where})" : Name;
}
