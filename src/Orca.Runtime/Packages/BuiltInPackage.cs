namespace Orca.Packages;

/// <summary>The name under which a run asks for the test that every drone contains. A drone must allow it like any package, but installs nothing.</summary>
internal static class BuiltInPackage
{
    public const string Id = "Orca.Http";

    /// <summary>Creates its lock. No package has this hash, so a drone without the test can't load another one in its place.</summary>
    public static PackageLock CreateLock() => LockHash.Seal(new(Id, OrcaVersion.Number), [new(Id, OrcaVersion.Number, Convert.ToBase64String(new byte[64]), [], [])]);

    public static bool IsIn(PackageLock pinned) => pinned is { Root.Id: Id, Packages: { IsDefault: false } and [{ Assets.IsDefaultOrEmpty: true }] };
}
