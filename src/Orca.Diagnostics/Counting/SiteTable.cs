using System.Runtime.InteropServices;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Counting;

/// <summary>Numbers the stacks behind a process's work during the load, and names their methods after it. Not thread-safe.</summary>
/// <remarks>
/// A driver that has awaited goes on without its caller, as in the later commands of a split query. So a site is a stack together with
/// the stacks before it, and the first of them that has a method of the application decides.
/// </remarks>
internal sealed class SiteTable
{
    private const int MaxStacks = 20_000, MaxSites = 50_000, MaxEarlier = 5, MaxAllocations = 300;

    private readonly Numbering<ulong> _stacks = new(MaxStacks), _allocating = new(MaxStacks);
    private readonly Numbering<int> _sites = new(MaxSites);
    private readonly Dictionary<(string Type, int Stack), double> _bytes = [];

    /// <summary>Returns the number of a site, or 0 if there are too many.</summary>
    /// <param name="stack">Its return addresses.</param>
    /// <param name="previous">The site that it may continue, or 0.</param>
    public int Add(ulong[] stack, int previous = 0) =>
        _stacks.NumberOf(stack) is > 0 and var own ? _sites.NumberOf([own, .. _sites[previous].Except([own]).Take(MaxEarlier)]) : 0;

    /// <summary>Adds a sample of the allocations.</summary>
    public void AddBytes(string type, ulong[] stack, double bytes)
    {
        var key = _bytes.Count < MaxSites ? (type, _allocating.NumberOf(stack)) : ("other types", 0);
        _bytes[key] = _bytes.GetValueOrDefault(key) + bytes;
    }

    public IEnumerable<CodeSite> Name(Func<ulong, CallFrame?> find)
    {
        var stacks = Enumerable.Range(0, _stacks.Count).Select(number => Resolve(_stacks[number], find)).ToList();
        return from number in Enumerable.Range(0, _sites.Count)
               let site = Locate(_sites[number].Select(stack => stacks[stack]))
               where site is not null
               group number by site.Value into same
               select new CodeSite(same.Key.Method, same.Key.CalledBy, [.. same]);
    }

    /// <summary>Lists the sites at which the application's own code waits for a task.</summary>
    public IEnumerable<int> FindBlocking(Func<ulong, CallFrame?> find) => Enumerable.Range(1, _sites.Count - 1).Where(number =>
        Resolve(_stacks[_sites[number][0]], find).TakeWhile(frame => !frame.IsOwn).ToList() is var inner
        && inner.Exists(frame => frame.WaitsForTask)
        && inner.TrueForAll(frame => frame.IsIn("System.Threading.", "System.Runtime.", "System.Diagnostics.", "dynamicClass", "ILStub")));

    public IEnumerable<Allocation> NameAllocations(Func<ulong, CallFrame?> find) => _bytes
        .GroupBy(sample => (sample.Key.Type, Locate([Resolve(_allocating[sample.Key.Stack], find)])?.Method), sample => sample.Value)
        .Select(same => new Allocation(StackReader.ShortName(same.Key.Type), same.Key.Method ?? "", same.Sum()))
        .OrderByDescending(allocation => allocation.Bytes).Take(MaxAllocations);

    // The frames below a continuation are those of whatever has completed its task.
    private static List<CallFrame> Resolve(ulong[] stack, Func<ulong, CallFrame?> find) =>
    [
        .. stack.Select(find).OfType<CallFrame>().TakeWhile(frame => !frame.Type.Contains("StateMachineBox", StringComparison.Ordinal)),
    ];

    private static (string Method, string? CalledBy)? Locate(IEnumerable<List<CallFrame>> stacks)
    {
        foreach (var stack in stacks)
        {
            if (CallFrame.FindCaller(stack) is { } own)
            {
                var outer = stack.SkipWhile(frame => frame != own).TakeWhile(frame => !frame.IsOfAspNet && !frame.IsPipelineBehavior);
                return (own.Place, outer.FirstOrDefault(frame => frame.IsOwn && frame.Name != own.Name && frame.Line is not null)?.Place);
            }

            // The framework runs this query itself, as it does for one that an action returns.
            if (stack.Exists(frame => frame.IsOfAspNet && !frame.Type.Contains(".Identity.", StringComparison.Ordinal)))
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Gives equal arrays one number. 0 stands for the empty one, and for all beyond the limit.</summary>
    private sealed class Numbering<T>(int most) : IEqualityComparer<T[]>
        where T : unmanaged, IEquatable<T>
    {
        private readonly List<T[]> _arrays = [[]];

        public int Count => _arrays.Count;

        private Dictionary<T[], int> Numbers => field ??= new(this) { [[]] = 0 };

        public T[] this[int number] => _arrays[number];

        public int NumberOf(T[] array)
        {
            if (!Numbers.TryGetValue(array, out var number) && Count <= most)
            {
                Numbers.Add(array, number = Count);
                _arrays.Add(array);
            }

            return number;
        }

        public bool Equals(T[]? x, T[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(T[] obj)
        {
            var hash = default(HashCode);
            hash.AddBytes(MemoryMarshal.AsBytes(obj.AsSpan()));
            return hash.ToHashCode();
        }
    }
}
