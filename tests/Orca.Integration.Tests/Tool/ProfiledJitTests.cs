using System.Diagnostics;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class ProfiledJitTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("1", false)]
    [InlineData("16", true)]
    public async Task Run_Users_RestartsOnlyForHeavyLoadAndKeepsItsArguments(string users, bool restarts)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only on Linux does the tool replace its process.");
        using var folder = new TempFolder();
        await using var target = await RecordingTarget.StartAsync();
        string[] arguments = [OrcaProcess.Program, "run", target.Url, "--users", users, "--for", "10m", "--quiet", "--out", "ü 'a' b"];
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder.Path };
        start.Environment.Remove("DOTNET_TieredPGO");
        using var orca = Process.Start(start)!;
        try
        {
            await Task.WhenAny(target.FirstRequest, orca.WaitForExitAsync(Ct));

            Assert.Equal(restarts, (await ReadAsync("environ")).Contains("DOTNET_TieredPGO=01"));
            Assert.Equal(arguments, (await ReadAsync("cmdline"))[1..^1]);
            Assert.Equal("dotnet", (await ReadAsync("comm"))[0].Trim());
        }
        finally
        {
            orca.Kill();
            await orca.WaitForExitAsync(Ct);
        }

        async Task<string[]> ReadAsync(string file) => (await File.ReadAllTextAsync($"/proc/{orca.Id}/{file}", Ct)).Split('\0');
    }
}
