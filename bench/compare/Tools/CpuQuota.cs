namespace Orca.Compare.Tools;

/// <summary>A new control group with a limit on processor time, as a pod has. It needs root.</summary>
internal sealed class CpuQuota(string folder) : IAsyncDisposable
{
    private const string Root = "/sys/fs/cgroup";
    private const int DefaultPeriod = 100_000;

    /// <summary>Gets the beginning of a command line, whose rest then runs in the group.</summary>
    public string Prefix => $"sh -c 'echo $$ >{folder}/cgroup.procs && exec \"$@\"' sh";

    public static async Task<CpuQuota> CreateAsync(double processors)
    {
        var (parent, file) = File.Exists($"{Root}/cgroup.controllers") ? (Root, "cpu.max") : ($"{Root}/cpu", "cpu.cfs_quota_us");
        var folder = Directory.CreateDirectory($"{parent}/orca-compare-{Environment.ProcessId}").FullName;
        await File.WriteAllTextAsync($"{folder}/{file}", $"{(int)(processors * DefaultPeriod)}");
        return new(folder);
    }

    public async ValueTask DisposeAsync()
    {
        // A killed process needs processor time to end.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (await File.ReadAllTextAsync($"{folder}/cgroup.procs") is not "")
        {
            await Task.Delay(100, limit.Token);
        }

        Directory.Delete(folder);
    }
}
