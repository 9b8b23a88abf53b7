using System.IO.Pipes;
using System.Runtime.InteropServices;
using Orca.Execution.Engine;
using Orca.Execution.Warmup;
using Orca.Outputs.Console;

namespace Orca.Runs.Workers.Child;

/// <summary>The main program of a child process. Orca.Worker calls it by name.</summary>
internal static partial class ChildProgram
{
    // The drone kills this process 1 s later.
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Handles the messages of the drone until it sends the last one.</summary>
    /// <param name="args">The handles of the pipes to read from and to write to.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is [GuardProgram.Argument])
        {
            return await GuardProgram.RunAsync();
        }

        if (args is not [var reads, var writes])
        {
            await Console.Error.WriteLineAsync("Only an Orca drone can start Orca.Worker: it needs the handles of two pipes.");
            return 2;
        }

        // On Windows, Ctrl-C reaches every process of a console. The drone ends this one, after the test's teardown.
        using var interrupts = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        using var breaks = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, signal => signal.Cancel = true);
        ProcessGroup.Lead();
        ProcessGroup.WakeWhenOrphaned();
        OwnProcess.Tune();

        // The drone reads what tests write as UTF-8.
        Terminal.Prepare();

        // InProcessWorker.PrepareAsync waits for it.
        _ = JitWarmup.Begin();
        await using var input = new AnonymousPipeClientStream(PipeDirection.In, reads);
        await using var output = new AnonymousPipeClientStream(PipeDirection.Out, writes);
        DoNotInherit(input.SafePipeHandle);
        DoNotInherit(output.SafePipeHandle);
        var session = new ChildSession(output);

        // A separate thread, so that messages get through even if a test blocks all threads of the pool.
        new Thread(() => session.Listen(input)) { IsBackground = true, Name = "Orca control" }.Start();
        await session.Completion;

        // Exit even if a test blocks its disposal, or has left threads running.
        await Task.WhenAny(session.DisposeAsync().AsTask(), Task.Delay(DisposeTimeout, TimeProvider.System));
        Environment.Exit(0);
        return 0;
    }

    // Otherwise, processes that a test starts would keep the pipes open after this one ends.
    private static void DoNotInherit(SafeHandle handle)
    {
        if (OperatingSystem.IsWindows())
        {
            SetHandleInformation(handle, HandleFlagInherit, 0);
        }
        else
        {
            _ = IoControl(handle, OperatingSystem.IsMacOS() ? CloseOnExecMacOS : CloseOnExecLinux);
        }
    }

    private const uint HandleFlagInherit = 1;
    private const nuint CloseOnExecLinux = 0x5451;
    private const nuint CloseOnExecMacOS = 0x20006601;

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetHandleInformation(SafeHandle handle, uint mask, uint flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int IoControl(SafeHandle descriptor, nuint request);
}
