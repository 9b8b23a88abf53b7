using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Leaders;

/// <summary>Asks the host's rules whether a user may see, start, change, stop, or delete a run. All of them must agree.</summary>
internal sealed class RunGate(
    IEnumerable<AccessRule> rules, IEnumerable<RunFilter> filters, IServiceScopeFactory scopes, ILogger<RunGate> logger)
{
    private const int MaxName = 100;

    private bool _hasFilterFailed;

    public bool HasRules => rules.Any();

    public bool HidesRuns => filters.Any();

    private static ClaimsPrincipal Nobody => new(new ClaimsIdentity());

    /// <summary>Returns what a report calls a user, or null.</summary>
    public static string? NameOf(ClaimsPrincipal? user) =>
        (user?.Identity?.Name ?? user?.FindFirst(claim => claim.Type is ClaimTypes.NameIdentifier or "sub")?.Value) is [_, ..] name
            ? PlainText.Cut(PlainText.OneLine(name), MaxName)
            : null;

    /// <summary>Returns a problem if a caller's changes make a plan reach further than it does without them.</summary>
    /// <param name="changed">The plan with the changes.</param>
    /// <param name="prepareOwn">Prepares the run without them. If that fails, the changed plan may reach nothing.</param>
    public static async Task<Problem?> RefuseReachAsync(RunPlan changed, Func<Task<Outcome<PreparedRun>>> prepareOwn) =>
        PlanReach.Of(changed).Any() ? PlanReach.Refuse(changed, (await prepareOwn()).TryGet(out var own, out _) ? own.Plan : null) : null;

    /// <summary>Returns whether a user may see a run.</summary>
    public bool Shows(ClaimsPrincipal? user, OrcaRunSummary run)
    {
        try
        {
            return filters.All(filter => filter(user ?? Nobody, run));
        }
        catch (Exception e)
        {
            // A list asks for each run, and a page every second.
            if (!Interlocked.Exchange(ref _hasFilterFailed, true))
            {
                HostingLog.FilterFailed(logger, run.Id, e);
            }

            return false;
        }
    }

    /// <summary>Returns whether a user may see the run of a command. If not, it logs the attempt.</summary>
    public bool ShowsFor(OrcaAction action, ClaimsPrincipal user, OrcaRun run)
    {
        var isShown = Shows(user, run.Summary);
        if (!isShown)
        {
            LogRefusal(user, action, run.Id, "The host's filters hide the run.");
        }

        return isShown;
    }

    /// <summary>Asks whether a user may start a run beside some others.</summary>
    public Task<GateAnswer> AskToStartAsync(
        ClaimsPrincipal? user, PreparedRun run, IReadOnlyList<TeamLoad> others, bool isProbe, CancellationToken ct) =>
        AskAsync(new(user ?? Nobody, OrcaAction.Start, run.ShownPlan) { IsProbe = isProbe, OtherRuns = others }, ct);

    /// <summary>Returns why a user may not stop or delete a run, or null.</summary>
    public async Task<Problem?> RefuseAsync(ClaimsPrincipal user, OrcaAction action, OrcaRun run, CancellationToken ct) =>
        Log(await AskAsync(user, action, run.Summary, run.Plan, others: [], isProbe: false, ct), user, action, run);

    /// <summary>Returns why a user may not give a run the load of some changes beside some other runs, or null.</summary>
    public async Task<Problem?> RefuseChangeAsync(
        ClaimsPrincipal user, OrcaRun run, IReadOnlyList<LoadChange> changes, IReadOnlyList<TeamLoad> others, CancellationToken ct)
    {
        var plan = run.Plan is null ? null : ManualLoad.Apply(run.Plan, changes);
        return Log(await AskAsync(user, OrcaAction.Change, run.Summary, plan, others, isProbe: false, ct), user, OrcaAction.Change, run);
    }

    /// <summary>Returns whether a page should offer a user an action on a run.</summary>
    public async Task<bool> OffersAsync(
        OrcaAction action, ClaimsPrincipal user, OrcaRunSummary run, RunPlan? plan, CancellationToken ct) =>
        await AskAsync(user, action, run, plan, others: [], isProbe: true, ct) is { Refusal: null };

    public void LogRefusal(ClaimsPrincipal? user, OrcaAction action, string? runId, string refusal) =>
        HostingLog.Refused(logger, action, NameOf(user) ?? "an anonymous user", runId ?? "a new run", refusal);

    private Problem? Log(GateAnswer answer, ClaimsPrincipal user, OrcaAction action, OrcaRun run)
    {
        if (answer.Refusal is { } refusal)
        {
            LogRefusal(user, action, run.Id, refusal.What);
        }

        return answer.Refusal;
    }

    private Task<GateAnswer> AskAsync(
        ClaimsPrincipal user, OrcaAction action, OrcaRunSummary run, RunPlan? plan, IReadOnlyList<TeamLoad> others, bool isProbe,
        CancellationToken ct)
    {
        plan ??= action == OrcaAction.Delete ? run.Outline : null;
        if (plan is null)
        {
            var unknown = new Problem($"This host can't read the plan of run {run.Id}, so its rules can't allow anything.");
            return Task.FromResult(new GateAnswer(HasRules ? unknown : null));
        }

        return AskAsync(new(user, action, plan) { StartedBy = run.StartedBy, Team = run.Team, IsProbe = isProbe, OtherRuns = others }, ct);
    }

    private async Task<GateAnswer> AskAsync(OrcaAccessRequest request, CancellationToken ct)
    {
        await using var scope = scopes.CreateAsyncScope();
        request = request with { Services = scope.ServiceProvider, CancellationToken = ct };
        var isAllowed = await AllowAsync(request, ct);
        return new(isAllowed ? null : Explain(request))
        {
            Team = string.IsNullOrWhiteSpace(request.Team) ? null : request.Team,
            HasReason = request.Reason is not null,
            OtherTargets = request.OtherTargets,
        };
    }

    private static Problem Explain(OrcaAccessRequest request)
    {
        var action = request.Action.ToString().ToLowerInvariant();
        var target = request.Plan.Target is { } address
            ? $" against {address.Authority}{address.AbsolutePath.TrimEnd('/')}"
            : " without a target";
        var user = NameOf(request.User) ?? "an anonymous user";
        var reason = request.Reason is null ? "" : $" {PlainText.OneLine(request.Reason)}";
        var test = request.Plan.Package?.Id ?? request.Plan.Name;
        return new($"The host's rules don't let {user} {action} a run of {test}{target}.{reason}");
    }

    private async Task<bool> AllowAsync(OrcaAccessRequest request, CancellationToken ct)
    {
        try
        {
            foreach (var rule in rules)
            {
                if (!await rule(request))
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            HostingLog.RuleFailed(logger, request.Action, request.Plan.Name, e);
            return false;
        }
    }
}

/// <summary>What the rules have decided.</summary>
/// <param name="Refusal">Why they refuse, or null.</param>
internal sealed record GateAnswer(Problem? Refusal)
{
    /// <summary>Gets the team that they have set, also if they refuse.</summary>
    public string? Team { get; init; }

    public bool HasReason { get; init; }

    public IList<string> OtherTargets { get; init; } = [];
}

/// <summary>A rule that a host has passed to <c>Authorize</c>.</summary>
internal delegate Task<bool> AccessRule(OrcaAccessRequest request);

/// <summary>A filter that a host has passed to <c>ShowRuns</c>.</summary>
internal delegate bool RunFilter(ClaimsPrincipal user, OrcaRunSummary run);
