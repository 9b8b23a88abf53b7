using System.Text;

namespace Orca.Results.Profiles;

/// <summary>Sums stacks up to a tree of a limited size, and takes a tree apart again.</summary>
internal static class CallTree
{
    /// <summary>The most bytes that the profiles of a run take in a report.</summary>
    public const int MaxBytes = 1_000_000;

    public const int MaxDepth = 256;

    // What a node takes in indented JSON, apart from its texts, and what each time adds.
    private const int BytesOfNode = 125, BytesOfTime = 40;

    private static readonly Spent[] Kinds = Enum.GetValues<Spent>();
    private static readonly ProfileFrame Rest = new("(smaller stacks)", IsPlumbing: true);

    /// <summary>Keeps the largest calls that fit. The time of the others stays with their callers, so none is lost.</summary>
    public static ProfileNode[] Sum(IEnumerable<CallPath> paths, int maxBytes)
    {
        var root = new Branch(Rest, -1);
        List<Branch> all = [];
        foreach (var path in paths.Where(path => path.Time > 0))
        {
            var branch = root;
            root.Total[(int)path.Spent] += path.Time;
            foreach (var frame in path.Frames.TakeLast(MaxDepth))
            {
                if (!branch.Calls.TryGetValue(frame, out var call))
                {
                    all.Add(branch.Calls[frame] = call = new(frame, branch.Depth + 1));
                }

                (branch = call).Total[(int)path.Spent] += path.Time;
            }
        }

        // Each kind of time counts alike, or long awaits would leave no room for what ran. A caller comes before its calls.
        var left = maxBytes - SizeOf(Rest, Kinds.Length);
        var largest = all.OrderByDescending(branch => branch.Total.Zip(root.Total, (part, whole) => part > 0 ? part / whole : 0).Sum());
        var kept = largest.TakeWhile(branch => (left -= SizeOf(branch.Frame, branch.Total.Count(time => time > 0))) >= 0).ToHashSet();
        List<ProfileNode> nodes = [];
        Add(root);
        return nodes[0] is { Ran: 0, Blocked: 0, Awaited: 0 } ? [.. nodes.Skip(1)] : [.. nodes.Skip(1), nodes[0] with { Depth = 0 }];

        void Add(Branch branch)
        {
            var calls = branch.Calls.Values.Where(kept.Contains).OrderByDescending(call => call.Total.Sum()).ToList();
            nodes.Add(branch.ToNode(calls));
            calls.ForEach(Add);
        }
    }

    /// <summary>Lists the stacks of a tree. It can come from a file or a watcher, so its depths may be wrong.</summary>
    public static IEnumerable<CallPath> Paths(IEnumerable<ProfileNode>? nodes)
    {
        List<ProfileFrame> stack = [];
        foreach (var node in nodes ?? [])
        {
            var depth = Math.Clamp(node.Depth, 0, Math.Min(stack.Count, MaxDepth - 1));
            stack.RemoveRange(depth, stack.Count - depth);
            stack.Add(FrameOf(node));
            double[] times = [node.Ran, node.Blocked, node.Awaited];
            foreach (var spent in Kinds.Where(spent => times[(int)spent] is > 0 and < 1e15))
            {
                yield return new([.. stack], spent, times[(int)spent]);
            }
        }
    }

    /// <summary>Estimates the bytes of a tree in JSON.</summary>
    public static long SizeOf(IEnumerable<ProfileNode>? nodes) => nodes?.Sum(node => (long)SizeOf(FrameOf(node), 1)) ?? 0;

    private static ProfileFrame FrameOf(ProfileNode node) => new(node.Name, node.Line, node.Package, node.IsOwn, node.IsPlumbing);

    private static int SizeOf(ProfileFrame frame, int times) =>
        BytesOfNode + (times * BytesOfTime) + Encoding.UTF8.GetByteCount(frame.Name + frame.Line + frame.Package);

    private sealed class Branch(ProfileFrame frame, int depth)
    {
        public ProfileFrame Frame => frame;

        public int Depth => depth;

        public double[] Total { get; } = new double[Kinds.Length];

        public Dictionary<ProfileFrame, Branch> Calls { get; } = [];

        public ProfileNode ToNode(List<Branch> calls)
        {
            return new()
            {
                Depth = depth,
                Name = frame.Name,
                Line = frame.Line,
                Package = frame.Package,
                IsOwn = frame.IsOwn,
                IsPlumbing = frame.IsPlumbing,
                Ran = Left(Spent.Ran),
                Blocked = Left(Spent.Blocked),
                Awaited = Left(Spent.Awaited),
            };

            double Left(Spent spent) => Math.Max(0, Math.Round(Total[(int)spent] - calls.Sum(call => call.Total[(int)spent]), 6));
        }
    }
}
