using System.Runtime.InteropServices;
using System.Text;

namespace Orca.Outputs.Console;

/// <summary>What the console of this process can show. On Windows, UTF-8 and escape sequences must be turned on first.</summary>
internal static partial class Terminal
{
    private const int StandardOutput = -11;

    // ENABLE_PROCESSED_OUTPUT and ENABLE_VIRTUAL_TERMINAL_PROCESSING.
    private const uint EscapeSequences = 0x1 | 0x4;

    /// <summary>Whether standard output is a terminal that understands escape sequences.</summary>
    public static bool HasEscapes =>
        !System.Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb"
        && (!OperatingSystem.IsWindows() || (GetConsoleMode(GetStdHandle(StandardOutput), out var mode) != 0 && (mode & EscapeSequences) == EscapeSequences));

    public static bool HasColor => HasEscapes && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    /// <summary>Whether standard output has an encoding such as Latin-1.</summary>
    public static bool IsSingleByte => System.Console.OutputEncoding.IsSingleByte && System.Console.Out.Encoding is { IsSingleByte: true };

    /// <summary>Replaces the marks for which such an encoding would show a question mark.</summary>
    public static string WithAsciiMarks(string text) => text.Replace('✓', '+').Replace('✗', 'x').Replace('→', '>').Replace('…', '~');

    /// <summary>Prepares the console until the process exits. Call it only in a process that Orca owns, before anything keeps the console's streams.</summary>
    public static void Prepare()
    {
        if (!OperatingSystem.IsWindows())
        {
            return;
        }

        var output = GetStdHandle(StandardOutput);
        if (!HasEscapes && GetConsoleMode(output, out var mode) != 0 && SetConsoleMode(output, mode | EscapeSequences) != 0)
        {
            AppDomain.CurrentDomain.ProcessExit += (_, _) => _ = SetConsoleMode(output, mode);
        }

        var (utf8, codePage) = (new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), GetConsoleOutputCP());
        if (codePage == 0 && System.Console.Out.Encoding.CodePage == System.Console.OutputEncoding.CodePage)
        {
            // A process without a console has no code page to set, but may write to a pipe or a file. A writer that the program has set stays.
            System.Console.SetOut(new StreamWriter(System.Console.OpenStandardOutput(), utf8) { AutoFlush = true });
            System.Console.SetError(new StreamWriter(System.Console.OpenStandardError(), utf8) { AutoFlush = true });
        }
        else if (codePage != 0 && codePage != utf8.CodePage)
        {
            System.Console.OutputEncoding = utf8;
            AppDomain.CurrentDomain.ProcessExit += (_, _) => _ = SetConsoleOutputCP(codePage);
        }
    }

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    private static partial int GetConsoleMode(nint console, out uint mode);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleMode(nint console, uint mode);

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleOutputCP();

    [LibraryImport("kernel32")]
    private static partial int SetConsoleOutputCP(uint codePage);
}
