using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orca.Outputs.Views;

namespace Orca.Hosting.Commands;

/// <summary>Writes results to standard output and problems to standard error. With JSON, standard output contains nothing else.</summary>
internal sealed class CommandOutput
{
    private readonly TextWriter _output = Console.IsOutputRedirected ? Console.Out : new Live.TerminalWriter(Console.Out);

    public CommandOutput(bool json)
    {
        Json = json;
        if (json)
        {
            // Everything else that writes to the console goes to standard error, the console sink included.
            DivertConsole();
        }
    }

    public bool Json { get; }

    /// <summary>Sends what is written to the console to standard error, and returns what undoes that.</summary>
    public static Action DivertConsole()
    {
        var before = Console.Out;
        UseForConsole(Console.Error);
        return () => UseForConsole(before);

        static void UseForConsole(TextWriter writer) => Console.SetOut(writer);
    }

    /// <summary>Reports problems and returns the exit code.</summary>
    public int Problems(IReadOnlyCollection<Problem> problems, int exitCode = ExitCode.BadInput)
    {
        foreach (var problem in problems)
        {
            Console.Error.WriteLine(Line(problem));
        }

        ProblemsAsJson(problems, exitCode);
        return exitCode;
    }

    public int Problem(Problem problem, int exitCode = ExitCode.BadInput) => Problems([problem], exitCode);

    /// <summary>Writes problems as JSON if the command has the option --json. Writes nothing to standard error.</summary>
    public void ProblemsAsJson(IReadOnlyCollection<Problem> problems, int exitCode)
    {
        if (Json)
        {
            Value(new ProblemsDocument(exitCode, [.. problems.Select(ProblemDocument.From)]), ProblemsJsonContext.Default.ProblemsDocument);
        }
    }

    public void Value<T>(T value, JsonTypeInfo<T> type) => Text(JsonSerializer.Serialize(value, type));

    public void Text(string text) => _output.WriteLine(text);

    /// <summary>Writes a command's result, as JSON or as text, and returns the exit code.</summary>
    public int Result<T>(T value, JsonTypeInfo<T> type, string text) => Text(outcome: Json ? JsonSerializer.Serialize(value, type) : text);

    /// <summary>Lays out a table with all its rows and columns, however wide it is.</summary>
    public static string Format(Table table) =>
        string.Join(Environment.NewLine, ConsoleTable.Write(table with { MostRows = int.MaxValue }, new(false), int.MaxValue));

    /// <summary>Copies a text of any size, and ends its last line.</summary>
    public void Text(TextReader text)
    {
        var (buffer, last) = (new char[1 << 16], '\n');
        while (text.Read(buffer) is > 0 and var length)
        {
            _output.Write(buffer, 0, length);
            last = buffer[length - 1];
        }

        _output.Write(last == '\n' ? "" : _output.NewLine);
    }

    /// <summary>Writes the text of a command, or reports why there is none. Returns the exit code.</summary>
    public int Text(Outcome<string> outcome)
    {
        if (!outcome.TryGet(out var text, out var problems))
        {
            return Problems(problems);
        }

        Text(text);
        return ExitCode.Passed;
    }

    // Begins with file(line), which editors and terminals turn into a link.
    private static string Line(Problem problem) =>
        problem is { File: { } file, Line: > 0 and var line }
            ? $"{file}({line}): {problem with { What = problem.What.Replace($" ({file}, line {line})", "", StringComparison.Ordinal) }}"
            : problem.ToString();
}

/// <summary>A problem in JSON.</summary>
internal sealed record ProblemDocument(string What, string? Where, string? Advice, string? File, int? Line)
{
    public static ProblemDocument From(Problem problem) =>
        new(problem.What, problem.Where, problem.Advice, problem.File, problem.Line > 0 ? problem.Line : null);
}

/// <summary>The problems that stopped a command, in JSON.</summary>
internal sealed record ProblemsDocument(int ExitCode, IReadOnlyList<ProblemDocument> Problems);

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ProblemsDocument))]
internal sealed partial class ProblemsJsonContext : JsonSerializerContext;
