using Orca.Execution.Platform;
using Orca.TestKit;

namespace Orca.Tests.Execution.Platform;

public sealed class ThreadLimitTests
{
    [Theory]
    [InlineData("0::/system.slice/orca.service", "sys/fs/cgroup")]
    [InlineData("9:memory:/other\n8:pids:/system.slice/orca.service", "sys/fs/cgroup/pids")]
    public void LeftInGroups_LimitsOnSeveralLevels_ReturnsTheTightest(string groups, string mount)
    {
        using var root = new TempFolder();
        Write("proc/self/cgroup", groups);
        var levels = new[] { ("", "max", 900), ("/system.slice", "500", 460), ("/system.slice/orca.service", "100", 30) };
        foreach (var (group, max, current) in levels)
        {
            Write($"{mount}{group}/pids.max", $"{max}\n");
            Write($"{mount}{group}/pids.current", $"{current}\n");
        }

        Assert.Equal(40, ThreadLimit.LeftInGroups(root.Path));

        void Write(string file, string text)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(root.At(file))!);
            File.WriteAllText(root.At(file), text);
        }
    }
}
