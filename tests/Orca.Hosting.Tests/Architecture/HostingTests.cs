using System.Diagnostics;
using System.Reflection;
using Mono.Cecil;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

public sealed class HostingTests
{
    private static readonly Assembly Library = Assembly.Load("Orca.Hosting");

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(Library));

    [Fact]
    public void LogEvents_InTheLibrary_HaveUniqueIdsInTheirRange() =>
        Faults.None(LogEvents.FaultsIn(typeof(Problem).Assembly, Library));

    /// <summary>A project that only references Orca.Hosting also imports the build files of its package.</summary>
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task BuildFiles_InAWebApplication_LeaveTheRuntimeSettingsAsTheyAre()
    {
        var props = Repository.PathOf("src", "Orca.Hosting", "buildTransitive", "Orca.Hosting.props");
        var (without, with) = (await RuntimeSettingsAsync(""), await RuntimeSettingsAsync($"""<Import Project="{props}" />"""));

        Assert.Contains("\"ServerGarbageCollection\": \"true\"", without, StringComparison.Ordinal);
        Assert.Equal(without, with);
    }

    /// <summary>Console, thread pool, and garbage collector belong to the host. Only child processes and programs with a load test may change them.</summary>
    [Fact]
    public void Libraries_NeverChangeTheHostsProcess()
    {
        string[] calls = ["Console::SetOut", "Console::SetError", "Console::SetIn", "ThreadPool::SetMinThreads", "ThreadPool::SetMaxThreads", "GCSettings::set_LatencyMode",
            "ExtraThreads::Allow", "Headroom::TurnOn", "OwnProcess::Tune", "Terminal::Prepare"];
        Faults.None(
            from library in (Assembly[])[Library, typeof(Problem).Assembly]
            from type in AssemblyDefinition.ReadAssembly(library.Location).MainModule.GetTypes()
            where !type.FullName.StartsWith("Orca.Runs.Workers.Child.", StringComparison.Ordinal)

            // Only programs whose console is Orca's show the live view or write JSON: the orca command, and LoadTest.Create(args).
            where !type.FullName.StartsWith("Orca.Hosting.Live.", StringComparison.Ordinal) && type.FullName != "Orca.Hosting.Commands.CommandOutput"

            // LoadTest.Create(args) tunes its process; ExtraThreads does nothing before that.
            where !type.FullName.StartsWith("Orca.LoadTest/", StringComparison.Ordinal) && type.FullName is not ("Orca.Execution.Platform.ExtraThreads" or "Orca.Execution.Engine.OwnProcess")
            from method in type.Methods
            where method.HasBody

            // It also prepares the console on Windows.
            where method.FullName is not ("Orca.LoadTest Orca.LoadTest::Create(System.String[])" or "System.Void Orca.Outputs.Console.Terminal::Prepare()")
            from instruction in method.Body.Instructions
            let called = (instruction.Operand as MethodReference)?.FullName
            where called is not null && calls.Any(call => called.Contains(call, StringComparison.Ordinal))
            select $"{method.FullName} calls {called}");
    }

    private static async Task<string> RuntimeSettingsAsync(string import)
    {
        using var folder = new TempFolder();
        var project = folder.Write("Web.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              {import}
              <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        using var msbuild = Process.Start(new ProcessStartInfo("dotnet",
            ["msbuild", project, "-getProperty:ServerGarbageCollection,ConcurrentGarbageCollection,TieredPGO,TieredCompilation,ThreadPoolMinThreads,PublishAot", "-getItem:RuntimeHostConfigurationOption"])
        {
            RedirectStandardOutput = true,
        })!;
        var settings = await msbuild.StandardOutput.ReadToEndAsync(Ct);
        await msbuild.WaitForExitAsync(Ct);
        return settings.Replace(Path.GetFileName(folder.Path), "", StringComparison.Ordinal);
    }
}
