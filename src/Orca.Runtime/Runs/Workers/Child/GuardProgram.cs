using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orca.Runs.Workers.Child;

/// <summary>A process between Orca and a command. When Orca ends, even by a kill, it ends all that the command has started.</summary>
/// <remarks>
/// Its input has one line, the command, and then stays open. Its output is all of the command's. Its error stream has two lines: the
/// command's process ID (or why it can't start), and later its exit code.
/// </remarks>
internal static partial class GuardProgram
{
    public const string Argument = "guard";

    public static readonly TimeSpan ShutdownTime = TimeSpan.FromSeconds(5);

    private const int ExtendedLimitInformation = 9;
    private const int KillOnJobClose = 0x2000;

    private static readonly TimeSpan OutputAfterExit = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync()
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        await using var status = new StreamWriter(Console.OpenStandardError()) { AutoFlush = true };
        if (await input.ReadLineAsync() is not { } line)
        {
            return 2;
        }

        var command = JsonSerializer.Deserialize(line, GuardJsonContext.Default.GuardedCommand)!;
        ProcessGroup.Lead();
        try
        {
            JoinJobOnWindows();
            await SuperviseAsync(command, input, status);
        }
        catch (Win32Exception e)
        {
            await status.WriteLineAsync(PlainText.OneLine(e.Message));
        }
        finally
        {
            ProcessGroup.Kill(Environment.ProcessId, command.Variables[ProcessGroup.Variable]!);
        }

        return 0;
    }

    private static async Task SuperviseAsync(GuardedCommand command, StreamReader input, StreamWriter status)
    {
        using var process = Process.Start(command.ToStartInfo())!;
        await status.WriteLineAsync($"{process.Id}");
        if (!command.IsServer)
        {
            process.StandardInput.Close();
        }

        var copying = process.StandardError.BaseStream.CopyToAsync(Console.OpenStandardOutput());
        var released = input.ReadToEndAsync();
        var exited = process.WaitForExitAsync();
        if (await Task.WhenAny(exited, released) == exited)
        {
            await status.WriteLineAsync(FormattableString.Invariant($"{process.ExitCode}"));
            await released;
            await Task.WhenAny(copying, Task.Delay(OutputAfterExit, TimeProvider.System));
        }
        else if (command.IsServer && !OperatingSystem.IsWindows())
        {
            ProcessGroup.Terminate(process);
            await Task.WhenAny(exited, Task.Delay(ShutdownTime, TimeProvider.System));
        }
    }

    // Only this process has the job's handle, so Windows ends all processes of the job together with it.
    private static void JoinJobOnWindows()
    {
        if (!OperatingSystem.IsWindows())
        {
            return;
        }

        // JOBOBJECT_EXTENDED_LIMIT_INFORMATION has its flags after two times of 8 bytes.
        var limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        BitConverter.GetBytes(KillOnJobClose).CopyTo(limits, 16);
        var job = CreateJobObjectW(0, 0);
        using var self = Process.GetCurrentProcess();
        if (!SetInformationJobObject(job, ExtendedLimitInformation, limits, limits.Length) || !AssignProcessToJobObject(job, self.Handle))
        {
            throw new Win32Exception();
        }
    }

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial nint CreateJobObjectW(nint attributes, nint name);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetInformationJobObject(nint job, int kind, ReadOnlySpan<byte> information, int length);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool AssignProcessToJobObject(nint job, nint process);
}

/// <summary>A command for <see cref="GuardProgram"/>.</summary>
/// <param name="Program">Its file, or a name on the path.</param>
/// <param name="Arguments">Its arguments.</param>
/// <param name="Folder">Its working folder.</param>
internal sealed record GuardedCommand(string Program, string[] Arguments, string Folder)
{
    /// <summary>Gets arguments that are already quoted, in place of <see cref="Arguments"/>.</summary>
    public string? CommandLine { get; init; }

    /// <summary>Gets the variables that differ from Orca's own. Null removes one.</summary>
    public IReadOnlyDictionary<string, string?> Variables { get; init; } = new Dictionary<string, string?>();

    /// <summary>Gets whether its input stays open, and it gets time to shut down.</summary>
    public bool IsServer { get; init; }

    public ProcessStartInfo ToStartInfo()
    {
        ProcessStartInfo start = CommandLine is null ? new(Program, Arguments) : new(Program, CommandLine);
        start.WorkingDirectory = Folder;
        start.RedirectStandardInput = true;
        start.RedirectStandardError = true;
        foreach (var (name, value) in Variables)
        {
            if (value is null)
            {
                start.Environment.Remove(name);
            }
            else
            {
                start.Environment[name] = value;
            }
        }

        return start;
    }
}

[JsonSerializable(typeof(GuardedCommand))]
internal sealed partial class GuardJsonContext : JsonSerializerContext;
