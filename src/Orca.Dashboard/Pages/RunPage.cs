using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orca.Dashboard.Access;
using Orca.Dashboard.Runs;
using Orca.Hosting.History;
using Orca.Outputs.Files.Page;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the page of a run: the parts of report.html, and the controls that steer it.</summary>
internal static class RunPage
{
    public const string StopDialog = """
        <dialog id="stop" aria-labelledby="stop-title"><form><h2 id="stop-title">Stop the run?</h2>
        <p>The drones finish the iterations that they have begun. The report shows your reason.</p>
        <label for="reason">Reason</label><input id="reason" autocomplete="off" aria-describedby="reason-note"><output id="reason-note"></output>
        <div class="actions"><button type="button" data-closes>Let it run</button><button class="danger">Stop the run</button></div></form></dialog>
        """;

    public static IResult Show(Visit visit, RunView view, Dictionary<string, string>? blocks = null) => new PageFrame(visit, GetTitle(view))
    {
        Name = view.Report.RunId,
        Ink = GetInk(view.Report),
        Run = view.IsOver ? null : view.Report.RunId,
        Blocks = blocks ?? PageData.Blocks(view.Report, _ => view is { IsOver: true, Report.StartTime: not null }).ToDictionary(),
    }.Show(page => WriteContent(visit, view, page));

    public static async Task<IResult> ShowAsync(Visit visit, PastRun run) =>
        (await run.ReadPageAsync(visit.Aborted)).TryGet(out var stored, out _)
            ? Show(visit, new(stored.Report), stored.Blocks)
            : ShowDamaged(visit, run);

    public static IResult ShowDamaged(Visit visit, PastRun run) => visit.Reject(StatusCodes.Status422UnprocessableEntity, run.Sentence);

    public static string GetTitle(RunView view) => view is { IsOver: false, LatestP99: { } p99 }
        ? $"{view.Word} · p99 {Figures.Time(p99)}{WorkText.Qualify(view.Latest?.Active)} · {view.Report.Name}"
        : $"{view.Word} · {view.Report.Name}";

    public static string GetInk(RunReport report) => report.Verdict switch
    {
        Verdict.Passed when !report.Sentence.IsWarning => "good",
        Verdict.Failed => "bad",
        Verdict.Aborted => "quiet",
        _ => "warn",
    };

    public static void WriteContent(Visit visit, RunView view, Markup page) => ReportPage.WriteParts(view.Report, page, new()
    {
        State = view.State,
        HasLinks = true,
        Duration = view.Expected is { Iterations: null } plan ? plan.Duration : null,
        Actions = visit.MayOperate ? PageFrame.Part(part => WriteActions(visit, view, part)) : Trusted.None,
        Steering = visit.MaySteer && view.Changeable.Any() ? PageFrame.Part(part => WriteSteering(view, part)) : Trusted.None,
    });

    private static void WriteActions(Visit visit, RunView view, Markup page)
    {
        if (visit.IsOnlooker && !view.IsOver)
        {
            var owner = view.Report.StartedBy is { } user ? $"Started by {user}. " : "";
            page.Add($"<div class=\"actions\"><small>{owner}You can't change or stop this run.</small></div>");
            return;
        }

        page.Add($"<div class=\"actions\">");
        if (view.Changeable.Any())
        {
            var isPaused = view.IsPausedAt(TimeSpan.MaxValue);
            page.Add($"<button id=\"pause\" type=\"button\" value=\"{JsonSerializer.Serialize(GetChanges(view, isPaused), Visit.JsonOptions)}\">{(isPaused ? "Resume" : "Pause")}</button>");
        }

        if (view.IsOver)
        {
            StartDialog.WriteAgain(visit, view.Report, "Run again…", page);
            DeleteDialog.WriteButton(visit, view.Report.Identity, page);
        }
        else if (view.Progress is { Document.Ended: null })
        {
            page.Add($"<button id=\"ask-stop\" class=\"danger\" type=\"button\" data-opens=\"stop\">Stop…</button>");
        }

        page.Add($"</div>");
    }

    /// <summary>Returns the scenarios and loads that pause the run, or bring back what each scenario had before its pause.</summary>
    private static List<string[]> GetChanges(RunView view, bool resumes)
    {
        List<string[]> changes = [.. view.Changeable.Where(scenario => scenario.End > view.Report.RunTime).Select(scenario => (string[])[scenario.Name, resumes ? BeforePause(scenario) : ManualLoad.Pause])];

        // A rate for all scenarios would be the workload's total.
        var areAlike = view.Progress!.Plan.Workload is null
            || changes.TrueForAll(change => change[1] is ManualLoad.Pause or ManualLoad.Planned);
        return areAlike && view.Changeable.Count() == view.Report.Scenarios.Length && changes.Count > 1
            && changes.TrueForAll(change => change[1] == changes[0][1]) ? [[LoadChange.AllScenarios, changes[0][1]]] : changes;

        string BeforePause(Scenario scenario) => view.Changes
            .LastOrDefault(change => change.IsByHand && change.AppliesTo(scenario) && change.Load != ManualLoad.Pause)
            ?.LoadOf(scenario).Text ?? ManualLoad.Planned;
    }

    private static void WriteSteering(RunView view, Markup page)
    {
        var (scenarios, first) = (view.Progress!.Plan.Scenarios, view.Changeable.First());
        page.Add($"<form id=\"change\" data-kept data-scenario=\"{first.Name}\"><label for=\"new-load\">New load</label>");
        if (scenarios.Length > 1)
        {
            var all = view.Progress.Plan.Workload is null ? "each scenario" : "the workload";
            page.Add($"<select id=\"scenario\" aria-label=\"Scenario to change\">");
            page.Add($"<option value=\"{LoadChange.AllScenarios}\" data-scope=\"all\">{all}</option>");
            foreach (var scenario in view.Changeable)
            {
                page.Add($"<option value=\"{scenario.Name}\" data-scope=\"s{scenarios.IndexOf(scenario)}\">{scenario.Name}</option>");
            }

            page.Add($"</select>");
        }

        page.Add($"""
            <input id="new-load" autocomplete="off" placeholder="{(first.Load.Any(stage => stage is RateStage) ? "such as 80/s" : "20 users")}" aria-describedby="new-load-note">
            <button type="submit">Change</button><button id="as-planned" type="button">As planned</button>
            <output id="new-load-note">{(scenarios.Length > 1 ? "Choose a scenario. Then drag" : "Drag")} the line ahead, or type a load.</output></form>
            """);
    }
}
