using System.Globalization;

namespace Orca.Measurement;

/// <summary>Reads what Linux tells about processor time.</summary>
internal static class KernelFiles
{
    /// <summary>Gets the limit of this process in processors, or 0. <see cref="Environment.ProcessorCount"/> rounds it up.</summary>
    public static double OwnQuota { get; } = FindQuota("/sys/fs/cgroup");

    /// <summary>Returns the limit at the root of the control groups, version 2 or 1; 0 without one.</summary>
    public static double FindQuota(string root) => Math.Max(0, ReadQuota(root, Read) ?? ReadQuota($"{root}/cpu", Read) ?? 0);

    /// <summary>Returns the processors that one control group may use. Without a limit, that is null or negative.</summary>
    public static double? ReadQuota(string folder, Func<string, string?> read) =>
        read($"{folder}/cpu.max")?.Split(' ') is [var quota, var period]
            ? Parse(quota) / Parse(period)
            : Parse(read($"{folder}/cpu.cfs_quota_us")) / Parse(read($"{folder}/cpu.cfs_period_us"));

    /// <summary>Returns the machine's processor time since it started, or null. Only Linux has a file for it.</summary>
    public static (TimeSpan Busy, TimeSpan Total)? ReadMachine()
    {
        // "cpu  user nice system idle iowait irq softirq steal …", in hundredths of a second. Later fields are part of user and nice.
        var line = OperatingSystem.IsLinux() ? Read("/proc/stat")?.Split('\n', 2)[0] : null;
        var times = $"{line}".Split(' ').Select(Parse).OfType<double>().Take(8).Select(time => 10 * (long)time).ToArray();
        return times.Length < 8
            ? null
            : (TimeSpan.FromMilliseconds(times.Sum() - times[3] - times[4]), TimeSpan.FromMilliseconds(times.Sum()));
    }

    /// <summary>Returns the text of a file, or null if it can't be read.</summary>
    public static string? Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static double? Parse(string? text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
