using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

public sealed class DroneCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--memory-limit 1", "'--memory-limit 1' isn't a number of MiB")]
    [InlineData("--allow-target ~", "Orca:AllowedTargets has an empty entry")]
    public async Task Drone_OptionOutOfRange_ExitsWithTwoAndNamesIt(string options, string words)
    {
        await using var server = await RedisServer.StartAsync();

        var ended = await OrcaProcess.RunAsync(
            _folder.Path,
            ["drone", "--redis", server.PatientAddress, "--allow", "Acme.*",
                .. options.Split(' ').Select(option => option.Replace('~', ' '))]);

        Assert.Contains(words, ended.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
    }
}
