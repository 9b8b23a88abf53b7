using System.ComponentModel;
using System.Net.Sockets;
using Orca.Measurement;

namespace Orca.Execution.Platform;

/// <summary>Recognizes the exceptions that say that this process or its machine has run out of something.</summary>
internal static class LimitErrors
{
    // errno(3), the same on Linux and macOS.
    private const int TooManyFilesInSystem = 23, TooManyFiles = 24;

    /// <summary>Returns the <see cref="LimitKind"/> of an exception or one of its causes, or null.</summary>
    public static string? FindKind(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if ((FindInProcess(cause) ?? FindInMachine(cause)) is { } kind)
            {
                return kind;
            }
        }

        return null;
    }

    /// <summary>Returns the kind of a limit at which .NET itself can't continue, or null. It ignores the exception's causes.</summary>
    public static string? FindInProcess(Exception exception) => exception switch
    {
        SocketException socket => socket.SocketErrorCode == SocketError.TooManyOpenSockets ? LimitKind.OpenFiles : null,
        IOException { HResult: TooManyFiles or TooManyFilesInSystem } => LimitKind.OpenFiles,
        Win32Exception { NativeErrorCode: TooManyFiles or TooManyFilesInSystem } when !OperatingSystem.IsWindows() => LimitKind.OpenFiles,

        // This is how an assembly fails to load.
        FileNotFoundException or FileLoadException when OpenFiles.AreUsedUp => LimitKind.OpenFiles,
        OutOfMemoryException or ThreadStartException => Headroom.Exhausted ?? FindShortage(exception),
        _ => null,
    };

    // .NET also says "out of memory" if it can't start a thread.
    private static string FindShortage(Exception exception)
    {
        if (OpenFiles.AreUsedUp)
        {
            return LimitKind.OpenFiles;
        }

        var isOfThread = exception is ThreadStartException || exception.TargetSite?.DeclaringType == typeof(Thread);
        return isOfThread ? LimitKind.Threads : LimitKind.Memory;
    }

    private static string? FindInMachine(Exception exception) => exception switch
    {
        SocketException socket when CanMeanNoPort(socket.SocketErrorCode) && LocalPorts.AreScarce => LimitKind.Ports,
        IOException when FullDisk.Find(exception) is not null => LimitKind.Disk,
        _ => null,
    };

    // Linux and macOS return the first one, and Windows the others.
    private static bool CanMeanNoPort(SocketError error) =>
        error is SocketError.AddressNotAvailable or SocketError.AddressAlreadyInUse or SocketError.NoBufferSpaceAvailable;
}
