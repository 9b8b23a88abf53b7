using System.Diagnostics;
using System.Globalization;

namespace Orca.Runs.Workers.Child;

/// <summary>Starts child processes that run Orca.Worker with the dependencies and runtime configuration of this host.</summary>
internal sealed record ChildHost(string Dotnet, string Deps, string RuntimeConfig, string Worker)
{
    private const string DepsSuffix = ".deps.json";
    private const string WorkerFile = "Orca.Worker.dll";
    private const string AllFiles = "Deploy all files that 'dotnet publish' writes";

    // Settings for a load generator, as in Orca.Tool.csproj. The host's own settings may be for a web server.
    private static readonly (string Name, string Value)[] LoadSettings =
    [
        ("DOTNET_gcServer", "0"),
        ("DOTNET_gcConcurrent", "1"),
        ("DOTNET_TieredPGO", "1"),
        ("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0"),
        ("DOTNET_TC_CallCountingDelayMs", "1"),

        // 1,000, as .NET reads these variables in hexadecimal.
        ("DOTNET_TC_CallCountThreshold", "3E8"),

        // 1 MiB. Smaller bodies stay off the large object heap, which only a full collection frees.
        ("DOTNET_GCLOHThreshold", "100000"),
    ];

    // Under light load, the compiler costs more than it saves. This optimizes a method once instead of twice.
    private static readonly (string Name, string Value) WithoutProfile = ("DOTNET_TieredPGO", "0");

    // With a small CPU quota, each burst of the compiler pauses the users. Elsewhere, 10,000 calls only lengthen each iteration.
    private static readonly (string Name, string Value) AfterManyCalls = ("DOTNET_TC_CallCountThreshold", "2710");

    /// <summary>Whether the child compiles as little as it can, for light load. Default: no.</summary>
    public bool SparesCompiler { get; init; }

    /// <summary>Whether the child has less than one processor. Default: no.</summary>
    public bool HasSmallQuota { get; init; }

    /// <summary>The folders below which the paths of <see cref="Deps"/> begin, if that isn't the host's own file. Default: none.</summary>
    public string[] ProbingPaths { get; init; } = [];

    /// <summary>Whether the child reads and writes the console of this process, like a test that runs in it. Default: no.</summary>
    public bool SharesConsole { get; init; }

    /// <summary>Finds the files of this host; a problem if it's a single file or self-contained.</summary>
    public static Outcome<ChildHost> Find()
    {
        if (typeof(ChildHost).Assembly.Location.Length == 0)
        {
            return Unsupported("it's a single file", "Publish it without PublishSingleFile, and not self-contained");
        }

        if (FindDotnet() is not { } dotnet)
        {
            return Unsupported("it's self-contained", "Publish it with --self-contained false");
        }

        var deps = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string)?.Split(';')[0] ?? "";
        if (!deps.EndsWith(DepsSuffix, StringComparison.OrdinalIgnoreCase))
        {
            return Unsupported("it has no .deps.json file", AllFiles);
        }

        var host = new ChildHost(dotnet, deps, deps[..^DepsSuffix.Length] + ".runtimeconfig.json", Path.Combine(AppContext.BaseDirectory, WorkerFile));
        var missing = Array.Find([host.Worker, host.Deps, host.RuntimeConfig], file => !File.Exists(file));
        return missing is null ? host : Unsupported($"{missing} is missing", AllFiles);
    }

    /// <summary>Creates the command that starts a child, with the handles of its two pipes.</summary>
    public ProcessStartInfo CreateStartInfo(string reads, string writes, ChildEnvironment environment, long? memoryLimit)
    {
        var probing = ProbingPaths.SelectMany(path => (string[])["--additionalprobingpath", path]);
        var start =
            new ProcessStartInfo(Dotnet, ["exec", "--depsfile", Deps, "--runtimeconfig", RuntimeConfig, .. probing, Worker, reads, writes])
        {
            RedirectStandardInput = !SharesConsole,
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // On Windows, that is an invisible console, which nobody can type into.
            CreateNoWindow = !SharesConsole,
        };
        environment.Restrict(start.Environment);

        (string, string)[] sparing = !SparesCompiler ? [] : HasSmallQuota ? [WithoutProfile, AfterManyCalls] : [WithoutProfile];
        foreach (var (name, value) in sparing.Concat(LoadSettings))
        {
            start.Environment.TryAdd(name, value);
        }

        if (memoryLimit is { } limit)
        {
            start.Environment["DOTNET_GCHeapHardLimit"] = "0x" + limit.ToString("X", CultureInfo.InvariantCulture);
        }

        return start;
    }

    private static Problem Unsupported(string reason, string advice) => new($"The host can't run tests in a child process: {reason}.")
    {
        Advice = $"{advice}, or set Orca:Isolation to InProcess if you trust all tests.",
    };

    // …/shared/Microsoft.NETCore.App/10.0.0/System.Private.CoreLib.dll lies three folders below the command.
    public static string? FindDotnet()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        var root = Path.GetDirectoryName(typeof(object).Assembly.Location);
        if (Path.GetFileName(Path.GetDirectoryName(root)) != "Microsoft.NETCore.App")
        {
            return null;
        }

        for (var up = 0; up < 3; up++)
        {
            root = Path.GetDirectoryName(root);
        }

        return root is not null && Path.Combine(root, name) is var file && File.Exists(file) ? file : null;
    }
}
