using Orca.Dashboard.Access;
using Orca.Dashboard.Pages;
using Orca.Hosting;
using Orca.Hosting.Configuration;
using Orca.Hosting.Leaders;
using Orca.Packages;
using Orca.Results;
using Orca.Results.Text;
using Orca.Runs.Leading;

namespace Orca.Dashboard.Starting;

/// <summary>Finds what the fields of the form suggest to a user. It names nothing that belongs to another team.</summary>
internal sealed class StartChoices(FormPreparer preparer, VisibleRuns visible, RunGate gate, TeamLoads loads)
{
    private const int MostChoices = 50;

    /// <summary>Returns what to say instead of a refusal if only an environment gives the plan its target, or null.</summary>
    public static Note? AskForEnvironment(StartForm form, PreparedRun refused, string[] allowed) =>
        form.Environment.Length == 0 && refused.Plan.Target is null && allowed.Length > 0
            ? new("environment", $"{refused.Lock.Root.Id} has no target without an environment. You can use {Phrases.List(allowed)}.")
            : null;

    /// <summary>Asks the rules what they would say to a start. While Redis is unavailable, they see no other runs.</summary>
    public async Task<GateAnswer> ProbeAsync(Visit visit, PreparedRun run)
    {
        var others = gate.HasRules && (await loads.ReadAsync(visit.Aborted)).TryGet(out var read, out _) ? read : [];
        return await gate.AskToStartAsync(visit.Context.User, run, others, isProbe: true, visit.Aborted);
    }

    public async Task AddAsync(Visit visit, StartForm form, StartCheck check, List<TestFile> files)
    {
        var past = (await visible.ListReportsAsync(visit)).Select(run => run.Head).OfType<RunReport>().ToList();
        var catalog = new PackageCatalog(ConfiguredRun.GetPackageOptions(check.Options));
        var packages = past.Where(report => !files.Exists(file => file.HasMade(report))).Select(StartDialog.FindPackage)
            .OfType<ReportedPackage>().Select(package => package.Id).Concat(await ListPackagesAsync(visit, form, catalog))
            .Where(id => check.Options.Allowed.Refuse(id) is null);
        var hasPackage = form.File.Length == 0 && !check.Problems.Exists(problem => problem.Field == "package");
        check.Choices["file"] = [.. files.Select(file => file.Name)];
        check.Choices["package"] = [.. packages.Distinct(StringComparer.OrdinalIgnoreCase).Take(MostChoices)];
        check.Choices["target"] = [.. past.Select(report => report.Target?.ToString()).OfType<string>().Distinct().Take(MostChoices)];
        check.Choices["version"] = hasPackage ? [.. (await catalog.FindVersionsAsync(form.Package, visit.Aborted)).Take(MostChoices)] : [];
    }

    /// <summary>Lists the environments in which a form's package is the user's.</summary>
    public async Task<string[]> ListEnvironmentsAsync(Visit visit, StartForm form, TestSource source, PreparedRun run)
    {
        List<string> own = [];
        foreach (var environment in run.Environments.Take(MostChoices))
        {
            if ((await preparer.PrepareAsync(form with { Environment = environment }, source, visit.Aborted)).TryGet(out var other, out _)
                && await IsOwnAsync(visit, other))
            {
                own.Add(environment);
            }
        }

        return [.. own];
    }

    /// <summary>Returns whether the rules allow a run, or name a reason, such as a quota, for refusing a run of the user's team.</summary>
    public async Task<bool> IsOwnAsync(Visit visit, PreparedRun run)
    {
        var answer = await gate.AskToStartAsync(visit.Context.User, run, others: [], isProbe: true, visit.Aborted);
        OrcaRunSummary summary = new("", run.Plan.Name, OrcaRunState.Waiting) { Team = answer.Team, Package = run.Lock.Root.Id };
        return answer.Refusal is null
            || (answer is { HasReason: true, Team: not null } && visible.HidesAny && gate.Shows(visit.Context.User, summary));
    }

    // If the host hides runs, it prepares each package to learn whose it is. Only an empty form is worth that.
    private async Task<IEnumerable<string>> ListPackagesAsync(Visit visit, StartForm form, PackageCatalog catalog)
    {
        if (!visible.HidesAny)
        {
            return catalog.FindTests();
        }

        var isWanted = gate.HasRules && form.Package.Length + form.File.Length == 0;
        List<string> own = [];
        foreach (var id in isWanted ? catalog.FindTests().Distinct(StringComparer.OrdinalIgnoreCase).Take(MostChoices) : [])
        {
            StartForm plain = new() { Package = id };
            if ((await preparer.PrepareAsync(plain, new TestSource(), visit.Aborted)).TryGet(out var run, out _)
                && (await IsOwnAsync(visit, run) || await ListEnvironmentsAsync(visit, plain, new(), run) is [_, ..]))
            {
                own.Add(id);
            }
        }

        return own;
    }
}
