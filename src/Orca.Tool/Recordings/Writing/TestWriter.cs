using Orca.Plans;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Requests;
using static Orca.Tool.Requests.ProgramText;

namespace Orca.Tool.Recordings.Writing;

/// <summary>The last stage: writes a script as a program in one file.</summary>
internal static class TestWriter
{
    private const int Width = 135;
    private const string TakeAccount = "var (name, password) = users.Next(user);";

    public static List<string> Write(Script script, RunPlan plan, string accountsFile)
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
            lines.Add($"var users = DataFeed.Circular(test.Data({Quote(accountsFile)}).ReadCsv({Row}));");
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
        return Body([.. beginning, .. new StepWriter(script, new(), []).Write(script.Steps, thinks: true)], "}).RunAsync();");
    }

    private static IEnumerable<string> WriteWithStart(Script script)
    {
        var values = new ValueWriter();
        var (start, iteration) = (script.Steps[..script.Journey.StartCount], script.Steps[script.Journey.StartCount..]);
        var ofStart = start.SelectMany(step => step.Values).Concat([Variable.Name, Variable.Password]).ToHashSet();
        var kept = iteration.SelectMany(step => step.Values).OfType<Variable>().Distinct()
            .Where(variable => variable.Source is { } source ? script.Journey.IsInStart(source) : ofStart.Contains(variable)).ToList();
        var login = new StepWriter(script, values, []).Write(start, thinks: false);

        // The iterations get the user's name, or a dictionary if they need more.
        var needsSession = kept.Exists(variable => variable != Variable.Name);
        var entries = string.Join($", {ValueWriter.Break}", kept.Select(values.Write).Select(name => $"[{Quote(name)}] = {name}"));
        login.Add(needsSession ? $"return new Dictionary<string, string> {{ {entries} }};" : "return name;");
        if (needsSession)
        {
            kept.ForEach(values.MoveToSession);
        }

        return
        [
            .. Body([TakeAccount, .. login], "},"),
            $"async (user, {(needsSession ? "session" : "name")}, ct) =>",
            .. Body(new StepWriter(script, values, kept).Write(iteration, thinks: true), "}).RunAsync();"),
        ];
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
