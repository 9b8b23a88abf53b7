using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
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
    public async Task FindAsync_OwnListeners_AreOfThisProcess()
    {
        var addresses = NetworkInterface.GetAllNetworkInterfaces().SelectMany(one => one.GetIPProperties().UnicastAddresses)
            .Select(one => one.Address).Where(IPAddress.IsLoopback).Append(IPAddress.Loopback);
        foreach (var address in addresses)
        {
            using var listener = new TcpListener(address, 0);
            listener.Start();
            var port = ((IPEndPoint)listener.LocalEndpoint).Port;

            var owners = await PortOwners.FindAsync([address], port, TimeProvider.System, TestContext.Current.CancellationToken);

            Assert.Contains(Environment.ProcessId, owners!);
        }
    }
}
