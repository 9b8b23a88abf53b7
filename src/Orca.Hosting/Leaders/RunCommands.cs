using System.Globalization;
using Orca.Measurement;

namespace Orca.Hosting.Leaders;

/// <summary>Watches the <c>dotnet run</c> and <c>orca run</c> that started this program. If one is killed, it can't pass a signal on.</summary>
/// <remarks>Any other parent may end, such as a shell after <c>nohup</c>. Without <c>/proc</c>, nothing is watched.</remarks>
internal static class RunCommands
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(0.5);

    /// <summary>Calls <paramref name="gone"/> once such a command has ended, until disposed. Returns null if there is none.</summary>
    public static IDisposable? Watch(TimeProvider clock, Action gone)
    {
        List<(int Child, int Parent)> started = [];
        for (var child = Environment.ProcessId; GetParent(child) is { } parent && IsRunCommand(Read(parent, "cmdline")?.Split('\0') ?? []); child = parent)
        {
            started.Add((child, parent));
        }

        return started.Count == 0 ? null : clock.CreateTimer(Check, null, Period, Period);

        void Check(object? state)
        {
            if (started.Exists(link => GetParent(link.Child) is { } parent && parent != link.Parent))
            {
                gone();
            }
        }
    }

    public static bool IsRunCommand(string[] words) => words is [var program, var first, ..] && Path.GetFileName(program) switch
    {
        "dotnet" => first == "run" || first.EndsWith(".cs", StringComparison.Ordinal) || IsRunCommand(words[1..]),
        "orca" or "Orca.Tool" or "Orca.Tool.dll" => first is "run" or "find" or "leaks",
        _ => false,
    };

    // The name in parentheses can contain anything. The state and the parent follow it.
    private static int? GetParent(int process) =>
        Read(process, "stat")?.Split(')')[^1].Split(' ') is [_, _, var parent, ..] ? int.Parse(parent, CultureInfo.InvariantCulture) : null;

    // Null if the process has ended or is hidden, or if the load has used up all file handles.
    private static string? Read(int process, string file) =>
        OperatingSystem.IsLinux() ? KernelFiles.Read($"/proc/{process}/{file}") : null;
}
