using System.Text;

namespace Orca.Hosting.Services;

/// <summary>Keeps the last 4 MiB of a process's output. Thread-safe.</summary>
internal sealed class ProcessLog
{
    public const int MaxBytes = 4 << 20;

    private const int LinesShown = 12;
    private const int MaxLineLength = 400;

    private readonly Queue<byte[]> _chunks = new();
    private int _bytes;
    private bool _isCut;

    public string Text
    {
        get
        {
            using var all = new MemoryStream();
            lock (_chunks)
            {
                foreach (var chunk in _chunks)
                {
                    all.Write(chunk);
                }

                return (_isCut ? "[Orca keeps only the end of this log.]\n" : "") + Encoding.UTF8.GetString(all.ToArray());
            }
        }
    }

    /// <summary>Creates a problem with lines of output below its sentence.</summary>
    public static Problem Quote(string sentence, IEnumerable<string> lines)
    {
        var shown = lines.Take(LinesShown)
            .Select(line => PlainText.WithoutCommands(PlainText.OneLine(Credentials.Hide(line.Trim()))))
            .Select(line => $"{Environment.NewLine}  {PlainText.Head(line, MaxLineLength)}");
        var problem = new Problem(sentence);
        return problem with { What = problem.What + string.Concat(shown) };
    }

    public async Task ReadAsync(Stream output)
    {
        var buffer = new byte[1 << 16];
        while (await output.ReadAsync(buffer).ConfigureAwait(false) is > 0 and var length)
        {
            lock (_chunks)
            {
                _chunks.Enqueue(buffer[..length]);
                _bytes += length;
                while (_bytes > MaxBytes)
                {
                    _bytes -= _chunks.Dequeue().Length;
                    _isCut = true;
                }
            }
        }
    }

    /// <summary>Creates a problem with the last lines. The frames of libraries are left out, as they would hide the exception.</summary>
    public Problem Explain(string sentence)
    {
        var lines = Text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith("at ", StringComparison.Ordinal) || line.Contains(":line ", StringComparison.Ordinal))
            .Where(line => !line.StartsWith("--- End of ", StringComparison.Ordinal))
            .TakeLast(LinesShown)
            .ToList();
        return Quote($"{sentence} {(lines.Count == 0 ? "It wrote nothing." : "Its last lines:")}", lines);
    }
}
