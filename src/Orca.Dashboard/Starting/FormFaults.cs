using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Dashboard.Access;
using Orca.Execution.Connections;
using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Dashboard.Starting;

/// <summary>Finds the field of the form that is at fault. For that, it prepares the run without the field.</summary>
internal sealed class FormFaults(FormPreparer preparer, StartChoices choices)
{
    public static Note DescribePackage(StartForm form, string problem) => new("package", form.NamesFile
        ? "The dashboard doesn't offer this file. Start it with 'orca run FILE --live', or run 'orca dashboard' in its folder."
        : problem);

    /// <summary>Assigns a problem by its kind and its place alone.</summary>
    public static Note Assign(Problem problem, StartForm form) => (problem.Code, FindFieldOfPlace(problem)) switch
    {
        (_, { } field) => new(field, (problem with { Where = null }).ToString()),
        (ProblemCode.SeveralStages, _) => new("for", "The plan has several stages. Fill in the load too, or leave this empty."),
        (ProblemCode.UnknownEnvironment, _) when form.Environment.Length == 0 => new("environment", problem.ToString()),
        (ProblemCode.UnknownEnvironment, _) => new("environment", $"The plan has no environment '{form.Environment}'. {problem.Advice}"),
        (ProblemCode.UnknownVersion, _) => new("version", problem.ToString()),
        _ when form.File.Length == 0 => DescribePackage(form, problem.ToString()),
        _ => new("file", problem.Line > 0 ? $"Line {problem.Line}: {problem}" : (problem with { Where = null }).ToString()),
    };

    /// <summary>Assigns each problem to the field without which it's gone.</summary>
    public async Task<IEnumerable<Note>> AssignAsync(
        ImmutableArray<Problem> problems, StartForm form, TestSource source, CancellationToken ct)
    {
        var found = problems.Select(problem => problem.What).ToList();
        List<(string Field, List<string> Left)> trials = [];
        foreach (var (field, without) in problems.Any(CanBeOfField) ? form.LeaveOutEach() : [])
        {
            var left = (await preparer.PrepareAsync(without, source, ct)).Problems;
            trials.Add((field, [.. left.Select(problem => problem.What)]));
        }

        // A field whose absence brings no new problem comes first.
        var ranked = trials.OrderBy(trial => trial.Left.Except(found).Any()).ToList();
        return problems.Select(problem =>
        {
            var field = CanBeOfField(problem) ? ranked.Find(trial => !trial.Left.Contains(problem.What)).Field : null;
            return field is null ? Assign(problem, form) : new(field, problem.ToString());
        });
    }

    /// <summary>Finds a parameter that the test doesn't read, which would leave the run with a default.</summary>
    /// <remarks>A test can read parameters that its plan lacks. A program's source tells which. In a package, a typo shows.</remarks>
    public async Task<Note?> FindUnknownParameterAsync(Visit visit, StartForm form, TestSource source, PreparedRun run)
    {
        if (form.Parameters.Count == 0 || BuiltInPackage.IsIn(run.Lock)
            || !(await preparer.PrepareAsync(form with { Parameters = [] }, source, visit.Aborted)).TryGet(out var plain, out _))
        {
            return null;
        }

        var declared = plain.Plan.Parameters.Keys.Concat(plain.Plan.Scenarios.SelectMany(scenario => scenario.Parameters.Keys)).ToList();
        var code = source.File is { } program ? await File.ReadAllTextAsync(program.Path, visit.Aborted) : null;
        var unknown = form.Parameters.Select(pair => pair?.Split('=')[0].Trim() ?? "")
            .Except([.. declared, "", TlsFiles.PasswordParameter], StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(name => code is null ? NearestName.Find(name, declared) is not null : !Mentions(code, name));

        // The names of another team's parameters stay hidden.
        if (unknown is null || !await choices.IsOwnAsync(visit, run))
        {
            return null;
        }

        var advice = NearestName.Find(unknown, declared) is { } near ? $"Did you mean '{near}'?" : "Correct its name.";
        var shown = Redaction.ForDisplay(unknown);
        return new("parameters", $"The test has no parameter '{shown}'. {advice} To add one, write parameters.{shown}=… under Settings.");
    }

    private static bool CanBeOfField(Problem problem) =>
        problem is { IsTemporary: false, Code: ProblemCode.None } && FindFieldOfPlace(problem) is null;

    private static string? FindFieldOfPlace(Problem problem) =>
        problem.Where?.Split('.', '[')[0] is ("target" or "quorum" or "parameters") and var field ? field : null;

    // Code reads the key 'shop:items:0' by any of its parts.
    private static bool Mentions(string code, string name) =>
        Regex.IsMatch(code, $@"(?<!\w){Regex.Escape(name.Split(':')[0])}(?!\w)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
}
