using Orca.Plans;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Writing;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Recordings.Writing;

/// <summary>The last stage: writes a script as a program.</summary>
internal static class TestWriter
{
    private const int Width = 135;
    private const string TakeAccount = "var (name, password) = users.Next(user);";

    public static List<string> Write(Script script, RunPlan plan, TestFiles files)
    {
        var target = plan.Target ?? script.Journey.Target;
        List<string> lines = [$"var test = LoadTest.Create(args).Target({Quote(target.AbsoluteUri)});"];
        lines.AddRange(plan.Thresholds.Select(threshold => $"test.Threshold({Quote(threshold.Text)});"));
        foreach (var name in script.Values.OfType<Secret>().Select(secret => secret.Name))
        {
            lines.Add($"test.Plan(plan => plan.Secret({Quote(name)}, {Quote(name)})); // From the variable Orca__Secrets__{name}.");
        }

        if (script.Journey.Account is not null)
        {
            const string Row = """row => (Name: row["name"], Password: row["password"])""";
            lines.Add($"var users = DataFeed.Circular(test.Data({Quote(Path.GetFileName(files.Accounts))}).ReadCsv({Row}));");
        }

        lines.AddRange("", $"await test.Scenario({Quote(plan.Scenarios[0].Name)}, {ProgramWriter.WriteLoad(plan)}, async (user, ct) =>");
        lines.AddRange(script.Journey.StartCount > 0 ? WriteWithStart(script) : WriteWhole(script));
        var code = string.Join(' ', script.Values.OfType<Code>().Select(value => value.Format));
        return
        [
            $"#:sdk Orca.Sdk@{OrcaVersion.Number}", $"#:package Orca.Pages@{OrcaVersion.Number}",
            .. FindNamespaces(code).Select(name => $"using {name};"), "", .. lines,
        ];
    }

    private static IEnumerable<string> WriteWhole(Script script)
    {
        string[] beginning = script.Journey.Account is null ? [] : [TakeAccount, "user.Cookies.Clear();"];
        return Body([.. beginning, .. new StepWriter(script, new()).Write(script.Steps, thinks: true)], "}).RunAsync();");
    }

    private static IEnumerable<string> WriteWithStart(Script script)
    {
        var (ofStart, ofIteration) = (new ValueWriter(), new ValueWriter());
        var (start, iteration) = (script.Steps[..script.Journey.StartCount], script.Steps[script.Journey.StartCount..]);
        var login = new StepWriter(script, ofStart).Write(start, thinks: false);
        var kept = iteration.SelectMany(step => step.Values).OfType<Variable>().Intersect(ofStart.Declared).DefaultIfEmpty(Variable.Name)
            .ToList();
        var (state, parameter, read) = StateOf(kept.ConvertAll(ofStart.NameOf), changes: iteration.Exists(step => step.Renews.Count > 0));
        kept.ForEach(variable => ofIteration.Inherit(variable, ofStart.NameOf(variable), read(ofStart.NameOf(variable))));
        return
        [
            .. Body([TakeAccount, .. Returning(login, state)], $"}}, async (user, {parameter}, ct) =>"),
            .. Body(new StepWriter(script, ofIteration).Write(iteration, thinks: true), "}).RunAsync();"),
        ];
    }

    private static List<string> Returning(List<string> statements, string state)
    {
        var declaration = $"var {state} = ";
        return statements[^1].StartsWith(declaration, StringComparison.Ordinal)
            ? [.. statements[..^1], $"return {statements[^1][declaration.Length..]}"]
            : [.. statements, $"return {state};"];
    }

    /// <summary>Returns what the start hands to the iterations, its name there, and how they read a value of it.</summary>
    private static (string State, string Parameter, Func<string, string> Read) StateOf(List<string> names, bool changes)
    {
        const string Comma = $", {ValueWriter.Break}";
        if (changes)
        {
            var entries = string.Join(Comma, names.Select(name => $"[{Quote(name)}] = {name}"));
            return ($"new Dictionary<string, string> {{ {entries} }}", "session", name => $"session[{Quote(name)}]");
        }

        if (names is [var only])
        {
            return (only, only, name => name);
        }

        return ($"({string.Join(Comma, names)})", "session", name => $"session.{name}");
    }

    private static IEnumerable<string> Body(IEnumerable<string> statements, string end) => Block(statements.SelectMany(Wrap), end);

    private static IEnumerable<string> Wrap(string statement)
    {
        var line = "";
        foreach (var piece in statement.Split(ValueWriter.Break))
        {
            if (line.Length > 0 && line.Length + piece.Length > Width)
            {
                yield return line.TrimEnd();
                line = new(' ', 4 + statement.AsSpan().IndexOfAnyExcept(' '));
            }

            line += piece;
        }

        yield return line;
    }
}

/// <summary>The paths of a test and of its data.</summary>
internal sealed record TestFiles(string Program, string Accounts);
