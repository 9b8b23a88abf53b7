using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Processes;

/// <summary>Finds the processes of containers that share only the temporary folder, by asking each diagnostics socket in it.</summary>
internal static class SharedSockets
{
    private const int HeaderLength = 20, MaxSockets = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    // The command ProcessInfo2 of .NET's diagnostics protocol, which the client library keeps to itself.
    private static readonly byte[] Question = [.. "DOTNET_IPC_V1\0"u8, HeaderLength, 0, 0x04, 0x04, 0, 0];

    public static async Task<LocalProcess[]> FindAsync(TimeProvider clock, CancellationToken ct)
    {
        if (!OperatingSystem.IsLinux() || !Directory.Exists(Path.GetTempPath()))
        {
            return [];
        }

        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        var sockets = Directory.EnumerateFiles(Path.GetTempPath(), "dotnet-diagnostic-*-socket", new EnumerationOptions())
            .Where(path => !LocalProcess.OwnsSocket(path))
            .OrderByDescending(File.GetLastWriteTimeUtc).Take(MaxSockets);
        var found = await Task.WhenAll(sockets.Select(path => AskAsync(path, either.Token))).ConfigureAwait(false);
        return [.. found.OfType<LocalProcess>()];
    }

    /// <summary>Reads an ID, a cookie, the command line, system, architecture, and program. Returns null if it is damaged.</summary>
    public static LocalProcess? ReadAnswer(ReadOnlySpan<byte> answer, string path)
    {
        const int firstText = sizeof(long) + 16, program = 3;
        var rest = answer[Math.Min(firstText, answer.Length)..];
        for (var index = 0; BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var count) && count <= (rest.Length - 4) / 2; index++)
        {
            var text = rest.Slice(4, (int)count * 2);
            if (index == program)
            {
                var name = TargetText.Name(Encoding.Unicode.GetString(text).TrimEnd('\0'));
                return new(0, name) { HiddenSocket = path };
            }

            rest = rest[(4 + text.Length)..];
        }

        return null;
    }

    private static async Task<LocalProcess?> AskAsync(string path, CancellationToken ct)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), ct).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            await stream.WriteAsync(Question, ct).ConfigureAwait(false);
            var header = new byte[HeaderLength];
            await stream.ReadExactlyAsync(header, ct).ConfigureAwait(false);
            var answer = new byte[Math.Max(0, BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(14)) - HeaderLength)];
            await stream.ReadExactlyAsync(answer, ct).ConfigureAwait(false);
            return ReadAnswer(answer, path);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ArgumentException)
        {
            // A process that was killed leaves the file behind.
            return null;
        }
    }
}
