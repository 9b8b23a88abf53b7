using System.Diagnostics;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;

namespace Orca.Tests.Diagnostics;

/// <summary>The sample SlowShop, in a separate process.</summary>
internal sealed class Shop(Process process, Uri address) : IDisposable
{
    public static readonly string Requests = Repository.PathOf("samples", "SlowShop", "shop.http");

    public int ProcessId => process.Id;

    public Uri Address => address;

    public static Task<Shop> StartAsync(params string[] arguments) => StartWithAsync(["dotnet"], arguments);

    public static async Task<Shop> StartWithAsync(string[] host, params string[] arguments)
    {
        var build = Path.GetRelativePath(Repository.PathOf("src", "Orca.Tool"), Path.GetDirectoryName(OrcaProcess.Program)!);
        string[] command = [Repository.PathOf("samples", "SlowShop", build, "SlowShop.dll"), "--urls", "http://127.0.0.1:0", .. arguments];
        var process = Process.Start(new ProcessStartInfo(host[0], [.. host[1..], .. command]) { RedirectStandardOutput = true })!;
        var greeting = await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
        _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
        return new(process, new(greeting!.Split(' ')[^1]));
    }

    /// <summary>Skips the test unless this user can start a process with these options of <c>unshare</c>.</summary>
    public static async Task SkipWithoutNamespacesAsync(string options)
    {
        using var probe = Process.Start(Installed.Program("unshare"), $"{options} true");
        await probe.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.SkipUnless(probe.ExitCode == 0, "This user can't create namespaces.");
    }

    /// <summary>Waits for a change in another process, which sends no signal.</summary>
    public static async Task UntilAsync(Func<bool> isDone)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!isDone())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(started) < TimeSpan.FromMinutes(2), "It didn't happen.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    public void Kill() => process.Kill(entireProcessTree: true);

    public Task WaitForExitAsync() => process.WaitForExitAsync(TestContext.Current.CancellationToken);

    public void Dispose()
    {
        Kill();
        process.Dispose();
    }
}
