using System.Runtime.InteropServices;

namespace Orca.Tool;

/// <summary>Starts the tool again with .NET's profile-guided optimization, which a running process can't turn on.</summary>
/// <remarks>
/// The tool has it off, because it costs a light run a fifth more CPU time. A load that fills a processor gets 15% more requests from it.
/// Test processes have their own settings.
/// </remarks>
internal static partial class ProfiledJit
{
    private const string Variable = "DOTNET_TieredPGO";

    // .NET reads this as 1. The zero tells it from a user's own setting.
    private const string On = "01";
    private const int HeavyRate = 2_000, HeavyUsers = 16;

    // AT_EXECFN of getauxval(3). The process keeps its name, which that of a link's target would replace.
    private const nuint StartedPath = 31;

    /// <summary>Returns whether a command could send heavy load from this process. A wrong guess only costs CPU time.</summary>
    public static bool Pays(string[] args)
    {
        if (args is ["drone", ..])
        {
            return Array.Exists(args, word => word.EndsWith("InProcess", StringComparison.OrdinalIgnoreCase));
        }

        if (args is not ["run" or "find", var source, ..] || !Program.IsRequests(source))
        {
            return false;
        }

        var words = string.Join('=', args).Split('=');
        if (words.Contains("--redis") || words.Contains("--server"))
        {
            return false;
        }

        return args[0] == "find" || words.Contains("--live") || ValueOf("--rate") >= HeavyRate || ValueOf("--users") >= HeavyUsers;

        decimal ValueOf(string option) =>
            ValueText.TryParseRate(words.SkipWhile(word => word != option).ElementAtOrDefault(1) ?? "0", out var value, out _) ? value : 0;
    }

    /// <summary>Replaces this process on Linux, unless the user has made the choice. Otherwise, it returns.</summary>
    public static void Restart()
    {
        var setting = Environment.GetEnvironmentVariable(Variable);
        if (setting == On)
        {
            // A service that Orca starts must not inherit it.
            Environment.SetEnvironmentVariable(Variable, null);
        }

        if (setting is not null || !OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            // The runtime would find the name of its socket for diagnostics taken, and leave that file behind.
            Array.ForEach(Directory.GetFiles(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-*-socket"), File.Delete);
            string?[] arguments = [.. File.ReadAllText("/proc/self/cmdline")[..^1].Split('\0'), null];
            _ = SetVariable(Variable, On, overwrite: 1);
            _ = Execute(GetAuxiliaryValue(StartedPath), arguments);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The command works without it.
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);

    [LibraryImport("libc", EntryPoint = "getauxval")]
    private static partial nuint GetAuxiliaryValue(nuint type);

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(nuint path, string?[] arguments);
}
