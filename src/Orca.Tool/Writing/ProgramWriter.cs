using System.Globalization;
using System.Text.Json.Nodes;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Tool.Scripts;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes a script as a load.cs.</summary>
internal sealed class ProgramWriter(TestScript script)
{
    private const string TakeAccount = "var (name, password) = users.Next(user);";

    private readonly ProgramText _code = new();

    private Scenario Scenario => script.Plan.Scenarios[0];

    private IEnumerable<string> Thresholds => script.Plan.Thresholds.Select(threshold => $".Threshold({Quote(threshold.Text)})");

    private string CapturedValues => $"Dictionary<string, {_code.Import(typeof(JsonNode))}?>";

    public WrittenProgram Write()
    {
        var target = $".Target({Quote(script.Plan.Target!.AbsoluteUri)})";
        if (script.Steps.Any(step => step is not RequestStep))
        {
            WriteStatements(target);
            return _code.Finish($"#:package Orca.{(script.HasCircuits ? "Blazor" : "Pages")}@{OrcaVersion.Number}");
        }

        _code.Add("await LoadTest.Create(args)");
        _code.Depth++;
        _code.Add([target, .. WriteSecrets(end: ""), .. WriteConnection(Scenario.Http, start: "", end: "")]);
        WriteScenario(new(_code), start: "", end: "");
        _code.Add([.. Thresholds, ".RunAsync();"]);
        return _code.Finish();
    }

    // A visit needs the test in a variable, to read data files.
    private void WriteStatements(string target)
    {
        _code.Add([$"var test = LoadTest.Create(args){target};", .. Thresholds.Select(threshold => $"test{threshold};")]);
        _code.Add(WriteSecrets(end: ";").Select(secret => $"test{secret}"));
        _code.Add(WriteConnection(Scenario.Http, start: "test", end: ";"));
        if (script.Language is { } language)
        {
            var headers = $"new Dictionary<string, string> {{ [\"Accept-Language\"] = {Quote(language)} }}";
            _code.Add($"test.Plan(plan => plan.Http(new() {{ Headers = {Break}{headers} }}));");
        }

        if (script.Accounts is { } file)
        {
            const string Row = """row => (Name: row["name"], Password: row["password"])""";
            _code.Add($"var users = DataFeed.Circular(test.Data({Quote(file)}).ReadCsv({Row}));");
        }

        var values = new ValueWriter(_code);
        script.Values.OfType<TestParameter>().ToList().ForEach(values.Declare);
        _code.Add(script.HasAnswers ? [$"var answers = test.Data({Quote(script.AnswersFile)});", ""] : [""]);
        WriteScenario(values, start: "await test", end: ".RunAsync();");
    }

    private IEnumerable<string> WriteSecrets(string end) => script.Parameters.Select(name =>
        $".Plan(plan => plan.Secret({Quote(name)}, {Quote(name)})){end} // From the environment variable Orca__Secrets__{name}.");

    private IEnumerable<string> WriteConnection(HttpSettings http, string start, string end)
    {
        List<string> settings = [];
        if (http.Auth is { } auth)
        {
            var (head, members) = ($"Auth = new(Orca.Plans.AuthScheme.{auth.Scheme})", WriteAuth(auth).ToList());
            settings.AddRange(auth.Scheme == AuthScheme.OAuth2
                ? [head, .. Block(members.Select(member => $"{member},"), "},")]
                : [$"{head} {{ {string.Join(", ", members)} }},"]);
        }

        (string Name, string? Path)[] files =
        [
            (nameof(http.UnixSocket), http.UnixSocket),
            (nameof(http.Trust), http.Trust == HttpSettings.TrustMachine ? null : http.Trust),
            (nameof(http.Certificate), http.Certificate),
            (nameof(http.CertificateKey), http.CertificateKey),
        ];
        settings.AddRange(files.Where(file => file.Path is not null).Select(file => $"{file.Name} = {Quote(file.Path!)},"));
        if (http.Resolve is [_, ..])
        {
            settings.Add($"Resolve = [{string.Join(", ", http.Resolve.Select(Quote))}],");
        }

        settings.AddRange(WriteHeaders(nameof(http.Headers), http.Headers));
        settings.AddRange(WriteHeaders(nameof(http.SecretHeaders), http.SecretHeaders));
        if (http.Routes is [_, ..])
        {
            settings.Add($"Routes = [{string.Join(Comma, http.Routes.Select(Quote))}],");
        }

        return settings is [] ? [] : Block(settings, $"}})){end}").Prepend($"{start}.Plan(plan => plan.Http(new()");
    }

    private static IEnumerable<string> WriteHeaders(string member, IReadOnlyDictionary<string, string> headers)
    {
        var pairs = string.Join(Comma, headers.Select(pair => $"[{Quote(pair.Key)}] = {Quote(pair.Value)}"));
        return pairs is "" ? [] : [$"{member} = new Dictionary<string, string> {{ {pairs} }},"];
    }

    private IEnumerable<string> WriteAuth(HttpAuth auth)
    {
        (string Name, string? Value)[] texts =
        [
            (nameof(auth.Authority), auth.Authority), (nameof(auth.TokenUrl), auth.TokenUrl), (nameof(auth.Client), auth.Client),
            (nameof(auth.ClientSecretName), script.NameOfClientSecret), (nameof(auth.Scope), auth.Scope),
            (nameof(auth.User), auth.User), (nameof(auth.PasswordSecret), script.NameOfPassword),
            (nameof(auth.Accounts), auth.Accounts), (nameof(auth.Columns), auth.Columns),
        ];
        foreach (var (name, value) in texts.Where(text => text.Value is not null))
        {
            yield return $"{name} = {Quote(value!)}";
        }

        if (auth.SecretInBody)
        {
            yield return "SecretInBody = true";
        }

        if (auth.Fields.Count > 0)
        {
            var fields = auth.Fields.Select(pair => $"[{Quote(pair.Key)}] = {Quote(Redaction.HideCredentials(pair.Key, pair.Value))}");
            yield return $"Fields = new Dictionary<string, string> {{ {string.Join(", ", fields)} }}";
        }
    }

    private static string WriteLoad(RunPlan plan)
    {
        var time = $".For(seconds: {ValueText.Format(plan.Duration.TotalSeconds)})";
        return plan.Scenarios[0].Load[0] switch
        {
            RateStage { Iterations: { } iterations } stage => $"Load.Rate({Write(stage.From)}, iterations: {iterations})",
            RateStage(var rate, _, _) => $"Load.Rate({Write(rate)}){time}",
            UsersStage(var users, _, _) => $"Load.Users({users}){time}",
            IterationsStage(var iterations, var users, _) => $"Load.Iterations({iterations}, users: {users}){time}",
            var other => throw new InvalidOperationException($"No option creates {other}."),
        };

        static string Write(decimal rate) => rate.ToString("0.######", CultureInfo.InvariantCulture) + (decimal.IsInteger(rate) ? "" : "m");
    }

    private void WriteScenario(ValueWriter values, string start, string end)
    {
        _code.Open($"{start}.Scenario({Quote(Scenario.Name)}, {WriteLoad(script.Plan)}, async (user, ct) =>");
        _code.Add(script.HasAnswers ? ["user.Answer(answers);"] : []);
        if (script.Start.Count > 0)
        {
            WriteStart(values);
        }
        else if (script.Accounts is not null)
        {
            _code.Add(TakeAccount, "user.Cookies.Clear();");
        }
        else if (script.Iteration.OfType<RequestStep>().Any(step => UsesCapturedValues(step.Template)))
        {
            _code.Add($"var values = ({CapturedValues})(user.State ??= new {CapturedValues}());");
        }

        var functions = new StepWriter(script, script.Iteration, _code, values).Write();
        WriteOmissions();
        _code.Append(functions);
        _code.Close($"}}){end}");
    }

    /// <summary>Writes a user's start, and the head of the iteration. The start returns the variables that the iteration needs.</summary>
    private void WriteStart(ValueWriter ofIteration)
    {
        var ofStart = new ValueWriter(_code);
        if (script.Accounts is not null)
        {
            _code.Add(TakeAccount);
        }
        else if (!script.Iteration.SelectMany(step => step.Values).Any(value => value is Variable { Source: { } source }
            && script.Start.Exists(step => step.Number == source)))
        {
            _code.Add($"var values = new {CapturedValues}();");
        }

        if (script.Start.Exists(step => step is ClickStep))
        {
            _code.Add("user.Cookies.Clear(); // An earlier start can have failed after its log-in.");
        }

        var functions = new StepWriter(script, script.Start, _code, ofStart).Write();
        var kept = script.Iteration.SelectMany(step => step.Values).OfType<Variable>().Intersect(ofStart.Declared)
            .DefaultIfEmpty(script.Accounts is null ? ValueWriter.CapturedValues : Variable.Name).ToList();
        var parameter = ofStart.HandOver(kept, ofIteration, changes: script.Iteration.Exists(step => step.Renews.Count > 0));
        _code.Append(functions);
        _code.Depth--;
        _code.Open($"}}, async (user, {parameter}, ct) =>");
    }

    private void WriteOmissions()
    {
        if (script.Omissions is [])
        {
            return;
        }

        _code.Add("", "// Add what is missing, and then remove this. Until then, no run can pass.");
        _code.Position = Position.End;
        _code.Add(script.Omissions.Select(text => $"user.Fail(\"Incomplete test\"{Comma}{new ValueWriter(_code).Write(text)});"));
        _code.Position = null;
    }

    private static bool UsesCapturedValues(RequestTemplate request) =>
        request.Reads(Operation.Captured) || HandlerAction.Flatten(request.Handler).Any(action => action.Kind == ActionKind.Capture);
}

/// <summary>The text of a program, the first line of each part of its steps, and the names of its variables.</summary>
internal sealed record WrittenProgram(string Text, Dictionary<Position, int> Lines, Dictionary<Variable, string> Names);
