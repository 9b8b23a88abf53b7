using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Plans;
using Orca.Runs;

namespace Orca.Hosting.Leaders;

/// <summary>Asks the host's rules whether a user may start, change, or stop a run. All of them must agree.</summary>
internal sealed class RunGate(IEnumerable<AccessRule> rules, IServiceScopeFactory scopes, ILogger<RunGate> logger)
{
    private const int MaxName = 100;

    public bool HasRules => rules.Any();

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

    /// <summary>Returns the run that a user may start. It reaches only the hosts that the rules have seen.</summary>
    public async Task<Outcome<PreparedRun>> AdmitAsync(ClaimsPrincipal? user, PreparedRun run, CancellationToken ct)
    {
        if (!HasRules)
        {
            return run;
        }

        var request = new OrcaAccessRequest(user ?? new(new ClaimsIdentity()), OrcaAction.Start, run.ShownPlan);
        return await RefuseAsync(request, ct) is { } refusal
            ? refusal
            : run with { Plan = TargetRules.Confine(run.Plan, request.OtherTargets) };
    }

    /// <summary>Returns why a user may not change or stop a run, or null.</summary>
    public async Task<Problem?> RefuseAsync(ClaimsPrincipal user, OrcaAction action, OrcaRun run, CancellationToken ct)
    {
        if (!HasRules)
        {
            return null;
        }

        return run.Plan is { } plan
            ? await RefuseAsync(new(user, action, plan) { StartedBy = run.Listed.StartedBy }, ct)
            : new($"This host can't read the plan of run {run.Id}, so its rules can't allow anything.");
    }

    private async Task<Problem?> RefuseAsync(OrcaAccessRequest request, CancellationToken ct)
    {
        if (await AllowAsync(request, ct))
        {
            return null;
        }

        var action = request.Action.ToString().ToLowerInvariant();
        var target = request.Plan.Target is { } address
            ? $" against {address.Authority}{address.AbsolutePath.TrimEnd('/')}"
            : " without a target";
        var user = NameOf(request.User) ?? "an anonymous user";
        return new($"The host's rules don't let {user} {action} a run of {request.Plan.Package!.Id}{target}.");
    }

    private async Task<bool> AllowAsync(OrcaAccessRequest request, CancellationToken ct)
    {
        try
        {
            await using var scope = scopes.CreateAsyncScope();
            request = request with { Services = scope.ServiceProvider, CancellationToken = ct };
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

/// <summary>A rule that a host has passed to <c>Authorize</c>.</summary>
internal delegate Task<bool> AccessRule(OrcaAccessRequest request);
