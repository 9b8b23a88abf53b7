using System.Text.Json;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;
using Orca.Tests.Tool.Services;

namespace Orca.Tests.Services;

/// <summary>Listeners that are hard to find: those of a script, and all on macOS 27, where only lsof lists them.</summary>
public sealed class HiddenListenersTests : IDisposable
{
    // .NET reads the tables with this function, and lsof with fopen.
    private const string Library = """
        enum { AT_FDCWD = -100 };
        char *getenv(const char *);
        int openat(int, const char *, int, ...);

        int open64(const char *path, int flags, int mode)
        {
            return openat(AT_FDCWD, __builtin_strncmp(path, "/proc/net/tcp", 13) ? path : getenv("EMPTY_TABLE"), flags, mode);
        }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("usual", false)]
    [InlineData("own", false)]
    [InlineData("own-silent", true)]
    public async Task Run_Service_GetsTheLoad(string mode, bool hasLsof)
    {
        var run = await RunAsync(hasLsof, "--service-env", $"MODE={mode}");

        Assert.True(run.ExitCode == ExitCode.Passed, $"{run}");
        Assert.Equal(["/", "/", "/"], File.ReadLines(_folder.At("shop", "requests")));
    }

    [Fact]
    public async Task Run_SilentServerIsTheChildOfAScript_GetsTheLoad()
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("Only Linux tells a process's parent.");
            return;
        }

        SampleService.Create(_folder, "shop");
        var script = _folder.Write("shop/start", $"#!/bin/sh\nMODE=own-silent '{Installed.Program("dotnet")}' Shop.dll\nexit\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] arguments = ["run", _folder.Write("shop.http", "GET /"), "--service", script, "-n", "3"];

        var run = await OrcaProcess.RunCommandAsync([Installed.Program("dotnet"), OrcaProcess.Program, .. arguments], _folder.Path);

        Assert.True(run.ExitCode == ExitCode.Passed, $"{run}");
        Assert.Equal(["/", "/", "/"], File.ReadLines(_folder.At("shop", "requests")));
    }

    // The second case shows that the list is hidden.
    [Fact]
    public async Task Run_Diagnosis_FindsTheProcessOnlyWithLsof()
    {
        var with = await RunAsync(hasLsof: true, "--diagnose", "--json");
        var without = await RunAsync(hasLsof: false, "--diagnose");

        Assert.True(with.ExitCode == ExitCode.Passed, $"{with}");
        var watched = JsonElement.Parse(with.Output).GetProperty("diagnosis").GetProperty("watched");
        Assert.StartsWith("Shop", Assert.Single(watched.EnumerateArray()).GetString());
        Assert.Contains("lsof", without.Error);
    }

    private async Task<OrcaProcess> RunAsync(bool hasLsof, params string[] options)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The library needs Linux.");
        string[] compile = [Installed.Program("gcc"), "-shared", "-fPIC", "-nostdlib", "-o", "hide.so", _folder.Write("hide.c", Library)];
        var compiled = await OrcaProcess.RunCommandAsync(compile, _folder.Path);
        Assert.True(compiled.ExitCode == 0, $"{compiled}");
        SampleService.Create(_folder, "shop");
        string[] arguments = ["run", _folder.Write("shop.http", "GET /"), "--service", "shop/Shop.dll", "-n", "3", .. options];
        return await OrcaProcess.RunCommandAsync(
            [Installed.Program("dotnet"), OrcaProcess.Program, .. arguments],
            _folder.Path,
            ("PATH", hasLsof ? Path.GetDirectoryName(Installed.Program("lsof"))! : _folder.Path),
            ("LD_PRELOAD", _folder.At("hide.so")),
            ("EMPTY_TABLE", _folder.Write("table", File.ReadLines("/proc/net/tcp").First() + "\n")));
    }
}
