using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard.Access;
using Orca.Dashboard.Starting;
using Orca.Hosting.History;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the form that starts a run.</summary>
internal static class StartDialog
{
    private static readonly (string Name, string Label, string Hint)[] Fields =
    [
        ("package", "Package", "such as Acme.Shop.LoadTests"),
        ("version", "Version", "the latest"),
        ("environment", "Environment", "none"),
        ("target", "Target", "as planned"),
        ("quorum", "Drones", "as planned"),
        ("load", "Load", "as planned, or 50/s, or 20 users"),
        ("for", "Length", "as planned, or 30s, or 5m"),
        ("iterations", "Iterations", "as planned"),
    ];

    private static readonly (string Name, string Label, string Hint)[] MoreFields =
    [
        ("scenarios", "Scenarios", "all, or one name on each line"),
        ("thresholds", "Thresholds", "further ones, such as p95 < 200ms"),
        ("tags", "Tags", "name=value, one on each line"),
        ("locations", "Locations", "as planned"),
        ("set", "Settings", "as for --set, such as warmUp=10s"),
    ];

    public static void Write(Visit visit, Markup page)
    {
        page.Add($"<dialog id=\"start\" aria-labelledby=\"start-title\"><form autocomplete=\"off\" spellcheck=\"false\"><h2 id=\"start-title\">Start a run</h2>");
        page.Add($"<div id=\"start-body\"><p id=\"start-lacks\" role=\"status\" hidden></p>");
        var files = ListFiles(visit);
        page.Add($"""
            <label for="start-file">File</label><select id="start-file" name="file" aria-describedby="start-file-note">
            <option value="">none: a package or a URL</option>
            {PageFrame.Part(options => files.ForEach(file => options.Add($"<option value=\"{file.Name}\">{file.Name}</option>")))}
            </select><output id="start-file-note"></output>
            """);
        foreach (var (name, plain, hint) in Fields)
        {
            var label = name == "package" && TakesUrls(visit) ? "Package or URL" : plain;
            page.Add($"""
                <label for="start-{name}">{label}</label><input id="start-{name}" name="{name}" placeholder="{hint}" list="start-{name}-choices" aria-describedby="start-{name}-note">
                <datalist id="start-{name}-choices"></datalist><output id="start-{name}-note"></output>
                """);
        }

        page.AppendMarkup("""
            <span id="start-fields"></span>
            <label for="start-parameters">Parameters</label><textarea id="start-parameters" name="parameters" rows="2" placeholder="any other as name=value, one on each line" aria-describedby="start-parameters-note"></textarea>
            <output id="start-parameters-note"></output>
            <details id="start-more"><summary>Scenarios, thresholds, tags, and settings</summary><div>
            """);
        foreach (var (name, label, hint) in MoreFields)
        {
            page.Add($"""
                <label for="start-{name}">{label}</label>
                <textarea id="start-{name}" name="{name}" rows="1" placeholder="{hint}" aria-describedby="start-{name}-note"></textarea>
                <output id="start-{name}-note"></output>
                """);
        }

        page.AppendMarkup("""
            </div></details><div id="preview"></div></div>
            <div class="actions"><output id="start-form-note"></output><button type="button" data-closes>Cancel</button><button class="primary">Start</button></div></form></dialog>
            """);
    }

    /// <summary>Finds the test package of a run. A URL has none, and neither has a program that ran in its own process.</summary>
    public static ReportedPackage? FindPackage(RunReport report) => report.Packages is [{ Id: not BuiltInPackage.Id, Sha512.Length: > 0 } package, ..] ? package : null;

    /// <summary>Writes a button that opens the form with the request of a run or, without one, with its target and its drones.</summary>
    public static void WriteAgain(Visit visit, RunReport report, string label, Markup page)
    {
        if (visit.MayStart && ListFields(visit, report) is { } fields)
        {
            WriteButton(fields, report.Request, label, page);
        }
    }

    /// <summary>Writes a button that opens the form for a test: with the request of its latest run, for the latest version.</summary>
    public static void WriteStart(Visit visit, FinishedRun latest, Markup page)
    {
        var report = latest.Report?.Head;
        var stored = latest.Summary.Package is { } id ? new Dictionary<string, string?> { ["package"] = id } : null;
        if (visit.MayStart && (report is null ? stored : ListFields(visit, report)) is { } fields)
        {
            // The tags name the earlier run's commit.
            (fields["version"], fields["tags"]) = (null, null);
            WriteButton(fields, report?.Request, "Start…", page);
        }
    }

    private static Dictionary<string, string?>? ListFields(Visit visit, RunReport report)
    {
        var file = ListFiles(visit).Find(offered => offered.HasMade(report));
        var package = file is null ? FindPackage(report) : null;
        var url = file is null && TakesUrls(visit) ? FindUrl(report) : null;
        if (file is null && package is null && url is null)
        {
            return null;
        }

        var fields = report.Request?.Fields.ToDictionary(field => field.Key, field => (string?)string.Join('\n', field.Value))
            ?? new() { ["target"] = url is null ? $"{report.Target}" : "", ["quorum"] = report.Drones.IsEmpty ? "" : $"{report.Places}" };
        (fields["file"], fields["package"], fields["version"]) = (file?.Name, package?.Id ?? url, package?.Version);
        return fields;
    }

    // A report has the whole URL only if the dashboard started the run, and the URL has no credentials. The form sends only a GET.
    private static string? FindUrl(RunReport report) => report switch
    {
        _ when report.Request?.Fields.TryGetValue("package", out var given) == true => given.FirstOrDefault(),
        { Target: { } target, Setup.Endpoint: ['G', 'E', 'T', ' ', '/', .. var path] } => $"{target.AbsoluteUri.TrimEnd('/')}/{path}",
        _ => null,
    };

    private static void WriteButton(Dictionary<string, string?> fields, StartRequest? request, string label, Markup page)
    {
        var json = JsonSerializer.Serialize(fields.Where(field => field.Value is not null).ToDictionary(), Visit.JsonOptions);
        var asks = JsonSerializer.Serialize(request?.MissingParameters ?? [], Visit.JsonOptions);
        page.Add($"""
            <button type="button" data-opens="start" value="{json}" data-lacks="{SayLacks(request)}" data-asks="{asks}">{label}</button>
            """);
    }

    private static string SayLacks(StartRequest? request)
    {
        if (request is null)
        {
            return "The report doesn't have that run's environments, load, parameters, thresholds, and tags. Fill in what is missing.";
        }

        var names = request.MissingParameters ?? [];
        var fields = request.Incomplete.Where(field => field != "parameters" || names.IsEmpty)
            .Select(field => field == "package" ? "URL" : field).ToList();
        return Phrases.Join(
            names.IsEmpty ? null : $"Enter {Phrases.List(names.Select(name => $"'{name}'"))} again, because reports keep no secrets.",
            fields.Count == 0 ? null : $"The report doesn't have all of that run's {Phrases.List(fields)}. Fill in what is missing.")
                ?? "";
    }

    public static string Preview(RunPlan plan, string command) => PageFrame.Part(page =>
    {
        if (LoadShape.Of(ScenarioOrder.Expect(plan, []).Scenarios, []) is { } shape)
        {
            var peak = shape.Asked.Max(point => point[1]);
            var others = shape.IsRate && plan.Scenarios.Any(scenario => scenario.Load.Any(stage => stage is UsersStage or IterationsStage)) ? ", besides the stages with users" : "";
            shape.Draw(TimeSpan.Zero, page);
            page.Add($"<p><b>{plan.Name}</b>: up to {(shape.IsRate ? Figures.Rate(peak) : Figures.Count((long)peak, "user"))} for {WorkText.SayLength(plan)}{others}.</p>");
        }

        page.Add($"<code>{command}</code>");
    }).Markup;

    private static bool TakesUrls(Visit visit) => visit.Context.RequestServices.GetRequiredService<FormPreparer>().TakesUrls;

    private static List<TestFile> ListFiles(Visit visit) => visit.Context.RequestServices.GetRequiredService<TestFolder>().List();
}
