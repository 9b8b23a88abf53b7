using System.Globalization;

namespace Orca.Measurement;

/// <summary>Reads what Linux tells about processor time.</summary>
internal static class KernelFiles
{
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
