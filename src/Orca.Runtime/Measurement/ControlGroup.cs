namespace Orca.Measurement;

/// <summary>Reads the limits of a process's container or unit from Linux's control groups, in version 1 or 2.</summary>
internal sealed class ControlGroup
{
    // Version 1 writes "no limit" as a huge number.
    private const double Unlimited = 1e18;

    private readonly string _groups;
    private readonly Func<string, string?> _read;
    private readonly (string Folder, double Limit)? _processors;
    private readonly (string Folder, double Limit)? _memory;

    /// <param name="groups">Lines such as <c>0::/system.slice/shop.service</c>, or <c>3:cpu,cpuacct:/shop</c> in version 1.</param>
    /// <param name="read">Returns the text of a file, as the process sees it, or null.</param>
    public ControlGroup(string groups, Func<string, string?> read)
    {
        _groups = groups;
        _read = read;
        _processors = FindLowest(groups, "cpu", ReadQuota);
        _memory = FindLowest(
            groups, "memory", folder => ReadNumber($"{folder}/memory.max") ?? ReadNumber($"{folder}/memory.limit_in_bytes"));
    }

    /// <summary>Gets the processors that it may use, or null. .NET rounds this up.</summary>
    public double? Processors => _processors?.Limit;

    /// <summary>Reads the group of this process. On other systems than Linux, it has no limits.</summary>
    public static ControlGroup ReadOwn() => new(KernelFiles.Read("/proc/self/cgroup") ?? "", KernelFiles.Read);

    /// <summary>Returns how many periods its quota has had so far, and in how many it was used up.</summary>
    public (double All, double Throttled) ReadPeriods() => _processors is { Folder: var folder } && _read($"{folder}/cpu.stat") is { } text
        ? (Find(text, "nr_periods") ?? 0, Find(text, "nr_throttled") ?? 0)
        : default;

    /// <summary>Returns the share of its memory limit that is in use, without cached files, which the system can drop. Or null.</summary>
    public double? ReadMemoryUse() => ReadUsedMemory() / _memory?.Limit;

    /// <summary>Returns the bytes that are left below its memory limit, or null.</summary>
    public long? ReadFreeMemory() => _memory?.Limit - ReadUsedMemory() is { } free ? (long)Math.Max(0, free) : null;

    /// <summary>Returns how many more threads and processes it may start, or null for no limit.</summary>
    public long? ReadFreeTasks() =>
        (long?)ListFolders(_groups, "pids").Min(folder => ReadNumber($"{folder}/pids.max") - ReadNumber($"{folder}/pids.current"));

    // Without a limit, this is null or negative.
    private double? ReadQuota(string folder) => _read($"{folder}/cpu.max")?.Split(' ') is [var quota, var period]
        ? KernelFiles.Parse(quota) / KernelFiles.Parse(period)
        : ReadNumber($"{folder}/cpu.cfs_quota_us") / ReadNumber($"{folder}/cpu.cfs_period_us");

    private double? ReadUsedMemory()
    {
        if (_memory is not var (folder, _))
        {
            return null;
        }

        var parts = _read($"{folder}/memory.stat") ?? "";
        var files = ((string[])["inactive_file", "active_file"]).Sum(kind => Find(parts, $"total_{kind}") ?? Find(parts, kind) ?? 0);
        return (ReadNumber($"{folder}/memory.current") ?? ReadNumber($"{folder}/memory.usage_in_bytes")) - files;
    }

    private static (string, double)? FindLowest(string groups, string controller, Func<string, double?> readLimit)
    {
        (string Folder, double Limit)? lowest = null;
        foreach (var folder in ListFolders(groups, controller))
        {
            if (readLimit(folder) is { } limit and > 0 && limit < (lowest?.Limit ?? Unlimited))
            {
                lowest = (folder, limit);
            }
        }

        return lowest;
    }

    // The limit of each parent holds too. A path with ".." is that of another container, whose own mount begins with its group.
    private static IEnumerable<string> ListFolders(string groups, string controller)
    {
        foreach (var line in groups.Split('\n'))
        {
            if (line.Split(':', 3) is not [_, var kinds, var path] || (kinds.Length > 0 && !kinds.Split(',').Contains(controller)))
            {
                continue;
            }

            var folder = "/sys/fs";
            foreach (var name in $"cgroup/{kinds}{path}".Split('/', StringSplitOptions.RemoveEmptyEntries).TakeWhile(name => name != ".."))
            {
                folder += $"/{name}";
                yield return folder;
            }
        }
    }

    private static double? Find(string lines, string key) =>
        KernelFiles.Parse(Array.Find(lines.Split('\n'), line => line.StartsWith($"{key} ", StringComparison.Ordinal))?[key.Length..]);

    private double? ReadNumber(string path) => KernelFiles.Parse(_read(path));
}
