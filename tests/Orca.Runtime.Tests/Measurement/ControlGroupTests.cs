using Orca.Measurement;

namespace Orca.Tests.Measurement;

public sealed class ControlGroupTests
{
    private static readonly Dictionary<string, string> Host = new()
    {
        ["/sys/fs/cgroup/pod/cpu.max"] = "50000 100000\n",
        ["/sys/fs/cgroup/pod/shop/cpu.max"] = "max 100000\n",
        ["/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us"] = "-1\n",
        ["/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us"] = "100000\n",
        ["/sys/fs/cgroup/cpu,cpuacct/shop/cpu.cfs_quota_us"] = "150000\n",
        ["/sys/fs/cgroup/cpu,cpuacct/shop/cpu.cfs_period_us"] = "100000\n",
        ["/sys/fs/cgroup/memory/memory.limit_in_bytes"] = "9223372036854771712\n",
        ["/sys/fs/cgroup/memory/pod/memory.limit_in_bytes"] = "1000\n",
        ["/sys/fs/cgroup/memory/pod/memory.usage_in_bytes"] = "900\n",
        ["/sys/fs/cgroup/memory/pod/memory.stat"] = "inactive_file 0\nactive_file 0\ntotal_inactive_file 300\ntotal_active_file 100\n",
    };

    [Theory]
    [InlineData("0::/pod/shop\n", 0.5, null)]
    [InlineData("4:memory:/pod\n3:cpu,cpuacct:/shop\n", 1.5, 0.5)]
    [InlineData("4:memory:/\n3:cpu,cpuacct:/\n", null, null)]
    [InlineData("0::/\n", null, null)]
    [InlineData("", null, null)]
    public void Limits_OnAHost_AreTheLowestOnTheWayUp(string groups, double? processors, double? memoryUse)
    {
        var group = new ControlGroup(groups, Host.GetValueOrDefault);

        Assert.Equal((processors, memoryUse), (group.Processors, group.ReadMemoryUse()));
    }

    [Theory]
    [InlineData("0::/", "cpu.max", "50000 100000\n", 0.5)]
    [InlineData("0::/", "cpu.max", "max 100000\n", null)]
    [InlineData("1:cpu:/docker/4f2a", "cpu/cpu.cfs_quota_us", "150000\n", 1.5)]
    [InlineData("1:cpu:/docker/4f2a", "cpu/cpu.cfs_quota_us", "-1\n", null)]
    public void Processors_InAContainer_AreThoseAtTheRootOfItsMount(string groups, string file, string text, double? processors)
    {
        Dictionary<string, string> files = new()
        {
            ["/sys/fs/cgroup/cpu/cpu.cfs_period_us"] = "100000\n",
            [$"/sys/fs/cgroup/{file}"] = text,
        };

        Assert.Equal(processors, new ControlGroup(groups, files.GetValueOrDefault).Processors);
    }

    [Theory]
    [InlineData("0::/system.slice/orca.service", "/sys/fs/cgroup")]
    [InlineData("9:memory:/other\n8:pids:/system.slice/orca.service", "/sys/fs/cgroup/pids")]
    public void ReadFreeTasks_LimitsOnSeveralLevels_ReturnsTheTightest(string groups, string mount)
    {
        Dictionary<string, string> files = new()
        {
            [$"{mount}/pids.max"] = "max\n",
            [$"{mount}/pids.current"] = "900\n",
            [$"{mount}/system.slice/pids.max"] = "500\n",
            [$"{mount}/system.slice/pids.current"] = "460\n",
            [$"{mount}/system.slice/orca.service/pids.max"] = "100\n",
            [$"{mount}/system.slice/orca.service/pids.current"] = "30\n",
        };

        Assert.Equal(40, new ControlGroup(groups, files.GetValueOrDefault).ReadFreeTasks());
    }

    [Fact]
    public void Limits_SeenFromASidecar_AreThoseAtTheRootOfTheServicesMount()
    {
        Dictionary<string, string> files = new()
        {
            ["/sys/fs/cgroup/cpu.max"] = "25000 100000\n",
            ["/sys/fs/cgroup/cpu.stat"] = "usage_usec 5\nnr_periods 40\nnr_throttled 30\nthrottled_usec 9\n",
            ["/sys/fs/cgroup/memory.max"] = "2000\n",
            ["/sys/fs/cgroup/memory.current"] = "2000\n",
            ["/sys/fs/cgroup/memory.stat"] = "anon 1800\ninactive_file 150\nactive_file 50\n",
        };

        var group = new ControlGroup("0::/../cri-containerd-4f2a.scope\n", files.GetValueOrDefault);

        Assert.Equal((0.25, (40, 30), 0.9), (group.Processors, group.ReadPeriods(), group.ReadMemoryUse()));
    }
}
