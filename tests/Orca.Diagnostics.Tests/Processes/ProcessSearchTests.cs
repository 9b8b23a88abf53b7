using Orca.Diagnostics.Processes;
using Orca.Hosting.Services;

namespace Orca.Tests.Diagnostics.Processes;

public sealed class ProcessSearchTests
{
    [Fact]
    public void CheckOnWindows_ConstructedProcesses_AdvisesByWhoOwnsThePort()
    {
        LocalProcess[] dotnet = [new(int.MaxValue, "w3wp")];

        var kernel = ProcessSearch.CheckOnWindows(new(4, "System"), dotnet)!;

        Assert.Contains("HTTP.sys", kernel.What);
        Assert.Contains("as administrator", kernel.Advice);
        Assert.EndsWith($"These .NET processes run: w3wp ({int.MaxValue}).", kernel.Advice);
        Assert.StartsWith("If it is a proxy", ProcessSearch.CheckOnWindows(new(80, "nginx"), dotnet)!.Advice);
        Assert.Null(ProcessSearch.CheckOnWindows(dotnet[0], dotnet));
        Assert.Null(ProcessSearch.CheckOnWindows(dotnet[0], dotnet: null));
    }

    [Fact]
    public void FindDotnet_SystemCannotListTheEndpoints_FallsBackToProc()
    {
        var found = ProcessSearch.FindDotnet(() => throw new DirectoryNotFoundException());

        Assert.Equal(OperatingSystem.IsLinux() ? true : null, found?.Exists(process => process.Id == Environment.ProcessId));
    }

    [Theory]
    [InlineData(true, "Run Orca in a terminal that you opened with 'Run as administrator', as a service in IIS needs.")]
    [InlineData(false, null)]
    public void Explain_AccessIsDenied_AdvisesAnElevatedTerminalOnWindows(bool isWindows, string? advice)
    {
        var problem = Unreachable.Explain(new(Environment.ProcessId, "w3wp"), new UnauthorizedAccessException("Denied."), isWindows);

        Assert.Contains("w3wp", problem.What);
        Assert.Equal(advice, problem.Advice);
    }

    [Fact]
    public void ReadNetstat_InAnyLanguage_FindsTheListener()
    {
        const string output = """
              Proto  Lokale Adresse   Remoteadresse    Status       PID
              TCP    0.0.0.0:5080     0.0.0.0:0        ABHÖREN      17
              TCP    0.0.0.0:50800    0.0.0.0:0        ABHÖREN      18
              TCP    127.0.0.1:5080   127.0.0.1:4000   HERGESTELLT  19
              TCP    [::1]:5080       [::]:0           IN ASCOLTO   20
              UDP    0.0.0.0:5080     *:*                           21
            """;

        Assert.Equal([17, 20], PortOwners.ReadNetstat(output.ReplaceLineEndings("\r\n"), listener => listener.Port == 5080));
    }
}
