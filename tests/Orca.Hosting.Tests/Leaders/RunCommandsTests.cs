using Orca.Hosting.Leaders;

namespace Orca.Tests.Hosting.Leaders;

public sealed class RunCommandsTests
{
    [Theory]
    [InlineData("/usr/bin/dotnet run load.cs", true)]
    [InlineData("dotnet load.cs", true)]
    [InlineData("orca run load.cs", true)]
    [InlineData("orca find load.cs", true)]
    [InlineData("dotnet /tools/Orca.Tool.dll run", true)]
    [InlineData("dotnet Scheduler.dll run", false)]
    [InlineData("bash run", false)]
    [InlineData("", false)]
    public void IsRunCommand_CommandLine_KnowsThoseThatWaitForTheProgram(string line, bool expected) => Assert.Equal(expected, RunCommands.IsRunCommand(line.Split(' ')));
}
