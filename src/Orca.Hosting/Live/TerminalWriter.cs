using System.Text;

namespace Orca.Hosting.Live;

/// <summary>Writes to a terminal that may be closed during the run. Text is then dropped, so that the run still ends with its report and exit code.</summary>
internal sealed class TerminalWriter(TextWriter terminal) : TextWriter
{
    public override Encoding Encoding => terminal.Encoding;

    /// <summary>Guards the console of this process. Call it before anything keeps the console's streams.</summary>
    public static void Install()
    {
        if (!Console.IsOutputRedirected || !Console.IsErrorRedirected)
        {
            Console.SetOut(new TerminalWriter(Console.Out));
            Console.SetError(new TerminalWriter(Console.Error));
        }
    }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        try
        {
            terminal.Write(value);
            terminal.Flush();
        }
        catch (IOException)
        {
            // No one is left to read it.
        }
    }
}
