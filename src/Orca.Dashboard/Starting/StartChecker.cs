using Orca.Dashboard.Access;
using Orca.Dashboard.Pages;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Outputs.Files;
using Orca.Packages;
using Orca.Plans;
using Orca.Results.Text;
using Orca.Runs.Leading;

namespace Orca.Dashboard.Starting;

/// <summary>Checks a form, and assigns each finding to one of its fields.</summary>
/// <remarks>It runs no code of a package. A program runs up to its <c>RunAsync</c> when it is packed.</remarks>
internal sealed class StartChecker(
    FormPreparer preparer, FormFaults faults, StartChoices choices, SwarmWatch swarm, RunGate gate, TestFolder folder)
{
    public async Task<StartCheck> CheckAsync(Visit visit, StartForm form)
    {
        var files = folder.List();
        var check = preparer.Read(form, new(files.Find(file => file.Name == form.File)));
        if (OrcaRunRequest.CheckKey(form.Key) is { } badKey)
        {
            check.Problems.Add(new("key", badKey.ToString()));
        }

        ReadLease(form, check);
        if (form.Parameters.Any(BreaksPath))
        {
            check.Problems.Add(new("parameters", "A parameter has a name that isn't valid. Choose another one."));
        }

        if (FindUnfitSource(form, check, files) is { } unfit)
        {
            check.Problems.Add(unfit);
        }

        await choices.AddAsync(visit, form, check, files);
        if (check.Problems.Count == 0 && await PackAsync(form, check, visit.Aborted))
        {
            await CheckRunAsync(visit, form, check);
        }

        return check;
    }

    private static void ReadLease(StartForm form, StartCheck check)
    {
        if (ValueText.TryParse(form.Lease, out TimeSpan lease, out _) && lease > TimeSpan.Zero)
        {
            check.Lease = lease;
        }
        else if (form.Lease.Length > 0)
        {
            check.Problems.Add(new("lease", $"'{Redaction.ForDisplay(form.Lease)}' isn't a valid lease. Write a time such as 1m."));
        }
    }

    // Returns false if a program doesn't build.
    private async Task<bool> PackAsync(StartForm form, StartCheck check, CancellationToken ct)
    {
        if (check.Source.File is not { IsProgram: true } program)
        {
            return true;
        }

        (await folder.PackAsync(program, isRelease: swarm.IsSwarm, ct)).TryGet(out var packed, out var problems);
        check.Source = new(program, packed);
        check.Problems.AddRange(packed is null ? problems.Select(problem => FormFaults.Assign(problem, form)) : []);
        return packed is not null;
    }

    private async Task CheckRunAsync(Visit visit, StartForm form, StartCheck check)
    {
        var ct = visit.Aborted;
        if (!(await preparer.PrepareAsync(form, check, ct)).TryGet(out var prepared, out var problems))
        {
            check.Problems.AddRange(await faults.AssignAsync(problems, form, check.Source, ct));
            check.Temporary = problems.All(problem => problem.IsTemporary) ? problems[0] : null;
        }
        else if (preparer.GetPolicy(check.Options).Refuse(prepared.Plan) is { } forbidden)
        {
            check.Problems.Add(new("target", forbidden.What));
        }
        else if (form.Set.Count + form.Tags.Count > 0
            && await RunGate.RefuseReachAsync(prepared.Plan, () => PrepareOwnAsync(form, check, ct)) is { } beyond)
        {
            check.Problems.Add(new("set", beyond.ToString()));
        }
        else if (await faults.FindUnknownParameterAsync(visit, form, check.Source, prepared) is { } unknown)
        {
            check.Problems.Add(unknown);
        }
        else if (FindUnusable(form, check) is { } unusable)
        {
            check.Problems.Add(new(null, unusable.ToString()));
        }
        else
        {
            Describe(visit, form, check, check.Prepared = prepared);
        }
    }

    // A request with a key may be repeated, so the runner refuses it as transient.
    private Problem? FindUnusable(StartForm form, StartCheck check) =>
        (form.Key is null ? swarm.Outage : null) ?? ReportFiles.Check(check.Options.Out);

    private Task<Outcome<PreparedRun>> PrepareOwnAsync(StartForm form, StartCheck check, CancellationToken ct)
    {
        // The other lists, and a load, may be valid only with the settings.
        var plain = form with { Set = [], Tags = [], Thresholds = [], Scenarios = [], Load = "", For = "", Iterations = "" };
        return preparer.PrepareAsync(plain, check.Source, ct);
    }

    // The name becomes part of a setting's path, where it could name a secret.
    private static bool BreaksPath(string? parameter) => parameter?.Split('=')[0].Contains("']", StringComparison.Ordinal) == true;

    private Note? FindUnfitSource(StartForm form, StartCheck check, List<TestFile> files)
    {
        var refusal = check.Options.Allowed.Refuse(check.Options.Package!)?.What;
        if (form.File.Length > 0)
        {
            if (check.Source.File is not { } chosen)
            {
                var advice = files.Count > 0 ? "Choose one from the list." : "It has no files to start.";
                return new("file", $"The dashboard doesn't offer this file. {advice}");
            }

            if (form.Package.Length > 0)
            {
                return new("package", "A file needs no package. Leave this empty.");
            }

            return refusal is null ? null : new("file", $"{form.File} runs as the package {chosen.Package}. {refusal}");
        }

        if (form.Package.Length == 0 || (form.IsUrl && !preparer.TakesUrls))
        {
            var text = $"the ID of a test package{(preparer.TakesUrls ? ", or a URL" : "")}.";
            return new("package", files.Count > 0 ? $"Choose a file, or write {text}" : $"Write {text}");
        }

        if (form.NamesFile && files.Find(file => file.Name == Path.GetFileName(form.Package)) is { } offered)
        {
            return new("package", $"{offered.Name} is a file, not a package. Choose it under File.");
        }

        if (preparer.TakesUrls && form is { IsUrl: false, NamesFile: false } && form.Package.AsSpan().ContainsAny(':', '/'))
        {
            return new("package", "This is neither a package ID nor a whole URL. Begin a URL with http:// or https://.");
        }

        return refusal is null ? null : FormFaults.DescribePackage(form, refusal);
    }

    private void Describe(Visit visit, StartForm form, StartCheck check, PreparedRun prepared)
    {
        var plan = Redaction.HideCredentials(prepared.Plan);
        var source = check.Source.File is null ? "package" : "file";
        var isBuiltIn = BuiltInPackage.IsIn(prepared.Lock);
        var free = swarm.Drones.Count(drone => drone is { Run: null, Mismatch: null });
        check.Notes.AddRange(
        [
            new(source, $"{Figures.Count(plan.Scenarios.Length, "scenario")}, {Figures.Count(plan.Thresholds.Length, "threshold")}"),
            new("version", isBuiltIn ? "" : prepared.Lock.Root.Version),
            new("target", plan.Target?.ToString() ?? ""),
            new("for", WorkText.SayLength(plan)),
            new("parameters", isBuiltIn ? "" : string.Join(", ", plan.Parameters.Keys)),
        ]);
        var warnings = prepared.Warnings.Append(prepared.Plan.IgnoredInput).OfType<string>();
        check.Warnings.AddRange(warnings.Select(warning => new Note(null, warning)));
        if (swarm.IsSwarm && free < plan.Quorum.Min)
        {
            var wait = (swarm.Drones.Count >= plan.Quorum.Min ? check.Options.QueueTimeout : null) ?? plan.JoinTimeout;
            check.Warnings.Add(new("quorum", $"{plan.Quorum.Min} needed, but {free} free. The run waits up to {Figures.Clock(wait)}."));
        }

        check.Notes.Add(new("quorum", swarm.IsSwarm ? $"{plan.Quorum.Min} needed, {free} free" : $"{plan.Quorum.Min} on this machine"));
        check.Choices["environment"] = [.. prepared.Environments];
        check.Parameters = isBuiltIn
            ? [.. check.Variables.Keys.Order(StringComparer.Ordinal).Select(name => new ParameterField(name, null, check.Variables[name]))]
            : [.. plan.Parameters.Select(parameter => ParameterField.Of(parameter.Key, parameter.Value))];
        var shown = form with { Parameters = [.. form.Parameters.Select(Mask)] };

        // --redis would pass no rule, but --server takes only packages.
        var server = gate.HasRules && check.Source.File is null && !form.IsUrl ? visit.Address : null;
        check.Preview = StartDialog.Preview(plan, shown.ToCommand(swarm.IsSwarm, server));

        string? Mask(string? pair) => pair?.Split('=')[0] is { } name
            && (plan.Parameters.GetValueOrDefault(name)?.Text == Credentials.Hidden || check.Variables.GetValueOrDefault(name))
            ? $"{name}={Credentials.Hidden}"
            : pair;
    }
}

/// <summary>The result of checking a form. Its public properties are the response.</summary>
internal sealed class StartCheck(OrcaOptions options)
{
    public List<Note> Problems { get; } = [];

    public List<Note> Warnings { get; } = [];

    public List<Note> Notes { get; } = [];

    public Dictionary<string, string[]> Choices { get; } = [];

    public ParameterField[]? Parameters { get; set; }

    public string? Preview { get; set; }

    internal OrcaOptions Options => options;

    internal TestSource Source { get; set; } = new();

    /// <summary>Gets or sets the variables of a .http file, each with whether it is secret.</summary>
    internal Dictionary<string, bool> Variables { get; set; } = [];

    /// <inheritdoc cref="StartForm.Lease"/>
    internal TimeSpan? Lease { get; set; }

    /// <summary>Gets or sets the run, if there are no problems.</summary>
    internal PreparedRun? Prepared { get; set; }

    /// <summary>Gets or sets the first problem, if a feed may soon solve all of them.</summary>
    internal Problem? Temporary { get; set; }

    /// <summary>Replaces all that tells of the package with a refusal, and with the environments that the user may choose.</summary>
    internal void Refuse(Note refusal, string[] environments)
    {
        (Parameters, Preview, Choices["environment"], Choices["version"]) = ([], null, environments, []);
        Notes.Clear();
        Warnings.Clear();
        Problems.Add(refusal);
    }
}

/// <summary>A parameter of the plan, or a variable of a .http file, which gets a field in the form.</summary>
internal sealed record ParameterField(string Name, string? Value, bool IsSecret)
{
    public static ParameterField Of(string name, ParameterValue masked) =>
        masked.Text is null or Credentials.Hidden ? new(name, null, IsSecret: true) : new(name, masked.Text, IsSecret: false);
}
