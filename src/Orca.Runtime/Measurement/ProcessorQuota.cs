using System.Globalization;

namespace Orca.Measurement;

/// <summary>Reads a container's limit on processor time, which <see cref="Environment.ProcessorCount"/> rounds up.</summary>
internal static class ProcessorQuota
{
    /// <summary>Gets the limit of this process, in processors; 0 without one.</summary>
    public static double Current { get; } = Read("/sys/fs/cgroup");

    /// <summary>Reads the limit from the files of control groups, version 2 or 1.</summary>
    public static double Read(string folder)
    {
        try
        {
            var words = ((string[])["cpu.max", "cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"])
                .Select(name => Path.Combine(folder, name)).Where(File.Exists).SelectMany(file => File.ReadAllText(file).Split(' '));
            return words.Select(word => long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : 0).ToList() is [> 0 and var quota, > 0 and var period, ..] ? (double)quota / period : 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }
}
