using System.Text.RegularExpressions;

namespace Orca.Results.Profiles;

/// <summary>Both ends of stacks: the application's innermost method, and the frames below it that have most of its time.</summary>
internal sealed partial class HotPath
{
    private const double Most = 0.5, NotableShare = 0.02;
    private const int MostNamed = 3;

    // The frames that are on most of the stacks, from the outside in. Counting by name sees through recursion.
    private readonly List<ProfileFrame> _trunk;

    /// <param name="paths">At least one folded stack.</param>
    public HotPath(IReadOnlyList<CallPath> paths)
    {
        Time = paths.Sum(path => path.Time);
        Spent = paths.GroupBy(path => path.Spent).MaxBy(same => same.Sum(path => path.Time))!.Key;
        Own = paths.GroupBy(path => path.Own).MaxBy(same => same.Sum(path => path.Time))!.Key;
        _trunk =
        [
            .. from path in paths
               from call in path.Frames.Where(frame => !frame.IsOwn).Index().DistinctBy(call => call.Item)
               group (call.Index, path.Time) by call.Item into same
               let time = same.Sum(call => call.Time)
               where time >= Most * Time
               orderby same.Sum(call => call.Index * call.Time) / time
               select same.Key,
        ];
    }

    public double Time { get; }

    public Spent Spent { get; }

    /// <summary>Gets the application's method, or null if it has none on these stacks.</summary>
    public ProfileFrame? Own { get; }

    /// <summary>Gets the path in a line, from the application's method to the library's.</summary>
    public string Text => (Own, ChooseFrames()) switch
    {
        ({ } own, var frames) => Join([own, .. frames]),
        (_, []) => "(various libraries)",
        (_, var frames) => Join(frames),
    };

    /// <summary>Lists the paths of stacks, the hottest first. Those without a method of the application are grouped by package.</summary>
    public static List<HotPath> List(IEnumerable<CallPath> paths) =>
    [
        .. paths.Select(path => path.Fold()).GroupBy(path => (path.Spent, path.Own?.Place ?? path.Frames[0].Package))
            .Select(same => new HotPath([.. same])).OrderByDescending(path => path.Time),
    ];

    /// <summary>Sums stacks up to one path, or returns null if there are none.</summary>
    public static HotPath? Of(IEnumerable<CallPath> paths) => paths.Select(path => path.Fold()).ToList() is [_, ..] all ? new(all) : null;

    /// <summary>Returns the frames of libraries that say where the time goes: the names of the paths that have a notable share.</summary>
    public static HashSet<ProfileFrame> FindLandmarks(IReadOnlyList<CallPath> paths)
    {
        var least = NotableShare * paths.Sum(path => path.Time);
        var named = List(paths).Where(path => path.Time >= least).SelectMany(path => path.ChooseFrames());
        return [.. named, ProfileFrame.LockWait, ProfileFrame.DatabaseLockWait, ProfileFrame.Jit];
    }

    /// <summary>Says what the libraries do, as in <c>compiling, in QueryCompiler.CompileQuery (…)</c>, or returns null.</summary>
    /// <param name="known">The name of a method that the reader has been told.</param>
    public string? Describe(string? known = null)
    {
        var frames = ChooseFrames().FindAll(frame => frame.Name != known && frame != ProfileFrame.LockWait);
        if (frames.Remove(ProfileFrame.Jit))
        {
            return frames is [] ? "JIT compilation" : $"JIT compilation, in {Join(frames)}";
        }

        var doing = _trunk.Select(VerbOf).LastOrDefault(verb => verb is not null) is { } last ? $"{ToGerund(last)}, " : "";

        // The runtime's own frames below a method that is known add nothing.
        return frames is [] || (known is [_, ..] && frames.TrueForAll(IsBasic)) ? null : $"{doing}in {Join(frames)}";
    }

    // A package is named once, and the runtime's not at all.
    private static string Join(List<ProfileFrame> frames) => string.Join(" > ", frames.Select((frame, index) =>
        !frame.IsOwn && (IsBasic(frame) || frames.ElementAtOrDefault(index + 1)?.Package == frame.Package) ? frame.Name : frame.Place));

    private static string? VerbOf(ProfileFrame frame) => Verb().Match(frame.Name) is { Success: true } verb ? verb.Value : null;

    private static string ToGerund(string verb) => $"{char.ToLowerInvariant(verb[0])}{verb[1..].TrimEnd('e')}ing";

    private static bool IsBasic(ProfileFrame frame) =>
        frame.Package is null or "System.Private.CoreLib" or "System.Linq" or "System.Collections" or "System.Collections.Concurrent";

    // Most methods only get, run, or execute something. A verb such as these tells what kind of work it is.
    [GeneratedRegex(@"(?<=\.)(Compile|Bind|Parse|Serialize|Deserialize|Render|Hash|Compress|Encrypt|Decrypt|Validate|Sort)(?![a-z])")]
    private static partial Regex Verb();

    // Where the work gets its name, the last frame of each further package, and what that one calls in the runtime.
    private List<ProfileFrame> ChooseFrames()
    {
        var verb = _trunk.Select(VerbOf).LastOrDefault(one => one is not null);
        var named = _trunk.Where(frame => verb is not null && VerbOf(frame) == verb).Take(1).ToList();
        var packages = _trunk.Where(frame => !IsBasic(frame)).GroupBy(frame => frame.Package, (_, same) => same.Last());
        var last = _trunk.Skip(_trunk.FindLastIndex(frame => !IsBasic(frame)) + 1).Take(1).ToList();
        last = _trunk.Find(frame => frame == ProfileFrame.DatabaseLockWait || frame == ProfileFrame.Jit) is { } why ? [why] : last;
        var others = packages.OrderBy(_trunk.IndexOf).Except(named).TakeLast(MostNamed - named.Count - last.Count);
        return [.. named.Union(others).Union(last).OrderBy(_trunk.IndexOf)];
    }
}
