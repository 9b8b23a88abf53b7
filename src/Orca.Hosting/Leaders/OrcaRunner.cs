using System.Security.Claims;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Starts, finds, changes, and stops runs for a host's code and for its dashboard.</summary>
internal sealed class OrcaRunner(
    IOptionsFactory<OrcaOptions> defaults,
    OptionsCheck check,
    RunGate gate,
    LedRuns led,
    RunFinder finder,
    SwarmWatch swarm,
    RunRemover remover,
    TeamLoads loads,
    TimeProvider clock) : IOrcaRunner
{
    private const string Anonymous = "an anonymous user";

    public IReadOnlyList<OrcaRun> Runs => led.Runs;

    public OrcaRun? Find(string id) => Runs.LastOrDefault(run => run.Id == id);

    public Task<OrcaRun?> FindAsync(string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(id);
        return finder.FindAsync(id, asksArchive: true, cancellationToken);
    }

    public Task<IReadOnlyList<OrcaRunSummary>> ListAsync(CancellationToken cancellationToken = default) =>
        finder.ListAsync(cancellationToken);

    public async Task<OrcaRun?> FindForAsync(ClaimsPrincipal user, string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(user);
        return await FindAsync(id, cancellationToken) is { } run && gate.Shows(user, run.Summary) ? run : null;
    }

    public async Task<IReadOnlyList<OrcaRunSummary>> ListForAsync(ClaimsPrincipal user, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(user);
        return [.. (await ListAsync(cancellationToken)).Where(run => gate.Shows(user, run))];
    }

    public async Task<OrcaSwarmStatus> GetSwarmAsync(CancellationToken cancellationToken = default)
    {
        if (!swarm.IsSwarm)
        {
            return new(WantedDrones: 0, Drones: 0, Runs.Count(run => !run.Completion.IsCompleted), WaitingRuns: 0);
        }

        if (!(await swarm.ReadAsync(cancellationToken)).TryGet(out var runs, out var problems))
        {
            throw new IOException(problems[0].ToString());
        }

        var line = runs.Line;
        var running = runs.Entries.Count(entry => !entry.IsOver && entry.Phase != RunPhase.Announcing);
        return new(line.WantedDrones, line.Drones.Length, running, line.WaitingRuns) { WantedByLocation = line.WantedByLocation };
    }

    public async Task<OrcaPackage> DescribeAsync(OrcaRunRequest request, CancellationToken cancellationToken = default)
    {
        var options = Check(request);
        return Require(await new ConfiguredRun(options, clock).DescribeAsync(request, CountDrones(options), cancellationToken));
    }

    public async Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default)
    {
        var options = Check(request);
        var package = new ConfiguredRun(options, clock);
        var drones = CountDrones(options);
        var prepared = Require(await package.PrepareAsync(request, drones, cancellationToken));

        // Without rules, a whole plan comes from the host's code, which may name any secret.
        if (gate.HasRules || request.Set is { Count: > 0 })
        {
            var plain = new OrcaRunRequest(request.Package)
            {
                Version = $"[{prepared.Lock.Root.Version}]",
                Environment = request.Environment,
                Target = request.Target,
                Plan = gate.HasRules ? null : request.Plan,
            };
            Require(await RunGate.RefuseReachAsync(prepared.Plan, () => package.PrepareAsync(plain, drones, cancellationToken)));
        }

        var caller = new Caller(request.User, request.Key, request.Key is null ? "" : request.WriteText(), request.ListFields());
        return await StartAsync(options, prepared, caller, cancellationToken);
    }

    /// <summary>Starts a prepared run if the gate lets it pass, and waits until it is announced.</summary>
    public async Task<OrcaRun> StartAsync(OrcaOptions options, PreparedRun prepared, Caller caller, CancellationToken ct)
    {
        Require(options.Allowed.Refuse(prepared.Plan));
        await using var turns = new StartTurns(swarm.Store, swarm.Names, clock);
        var answer = await AskInTurnAsync(caller.User, prepared, turns, ct);
        caller = caller.In(answer.Team);
        if (answer.Refusal is not null)
        {
            return await FindRepeatedAsync(caller, ct) ?? throw Forbid(caller.User, answer.Refusal);
        }

        // The run reaches only the hosts that the rules have seen.
        var admitted = gate.HasRules ? prepared with { Spec = prepared.Spec.Confine(answer.OtherTargets) } : prepared;
        var newId = RunLauncher.CreateRunId(clock);
        var key = await ClaimAsync(caller, newId, ct);
        var id = key?.Run ?? newId;
        if (id != newId && await FindStartedAsync(id, ct) is { } earlier)
        {
            return RequireShown(earlier, caller);
        }

        if (remover.WasDeleted(id))
        {
            throw new OrcaStartException(
                new Problem("The run of this key was deleted.") { Code = ProblemCode.KeyInUse, Advice = "Choose another key." });
        }

        var terms = new RunTerms
        {
            StartedBy = RunGate.NameOf(caller.User),
            Team = answer.Team,
            IsPrivate = gate.HidesRuns,
            Request = RecordedRequest.Of(caller.Fields, prepared),
            QueueTimeout = options.QueueTimeout,
            HandsOver = led.HandsOver(options),
            Lease = caller.Lease,
            Key = key,
        };
        ct.ThrowIfCancellationRequested();
        var own = new OrcaRun(id);
        var run = led.Start(own, options, admitted with { Terms = terms });
        try
        {
            await Task.WhenAny(run.Announced.Task, run.Completion).WaitAsync(ct);
        }
        catch (OperationCanceledException) when (key is null)
        {
            // With a key, another request may wait for the same run.
            run.Stop("its start was canceled");
            throw;
        }

        var confirmed = await ConfirmAsync(run);
        return confirmed == own ? own : RequireShown(confirmed, caller);
    }

    public async Task<Outcome<OrcaRun>> StopAsync(
        string id, ClaimsPrincipal user, string reason, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        if (!(await OpenAsync(id, user, OrcaAction.Stop, cancellationToken)).TryGet(out var run, out var problems))
        {
            return problems;
        }

        Demand(await gate.RefuseAsync(user, OrcaAction.Stop, run, cancellationToken));
        var name = RunGate.NameOf(user);
        var stop = new StopRequest($"{name ?? Anonymous}: {reason}") { By = name };
        return await run.SendStopAsync(stop, cancellationToken) is { } problem ? problem : run;
    }

    public async Task<Outcome<LoadChange>> ChangeLoadAsync(
        string id, ClaimsPrincipal user, string scenario, string load, CancellationToken cancellationToken = default) =>
        (await OpenAsync(id, user, OrcaAction.Change, cancellationToken)).TryGet(out var run, out var problems)
            ? await ChangeLoadAsync(run, user, new("", scenario, load, default, RunGate.NameOf(user) ?? Anonymous), cancellationToken)
            : problems;

    /// <summary>Changes the load if the rules allow it beside earlier changes and the team's runs, and no other comes between.</summary>
    /// <exception cref="UnauthorizedAccessException">The gate refuses the user.</exception>
    public async Task<Outcome<LoadChange>> ChangeLoadAsync(OrcaRun run, ClaimsPrincipal user, LoadChange wanted, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(wanted.Scenario, "scenario");
        ArgumentNullException.ThrowIfNull(wanted.Load, "load");
        if (!gate.HasRules)
        {
            return await run.ChangeLoadAsync(wanted.Scenario, wanted.Load, wanted.By, ct);
        }

        // The change can apply although its caller has given up, so the team's turn lasts until the leader has answered.
        return await ChangeInTurnAsync(run, user, wanted, ct).WaitAsync(ct);
    }

    private async Task<Outcome<LoadChange>> ChangeInTurnAsync(OrcaRun run, ClaimsPrincipal user, LoadChange wanted, CancellationToken ct)
    {
        if (run.Source is not { } source)
        {
            return new Problem("The run has ended.");
        }

        await using var turns = new StartTurns(swarm.Store, swarm.Names, clock);
        if (run.Summary.Team is { } team && await turns.TakeAsync(team, ct) is { } outage)
        {
            return outage;
        }

        LoadChangeSender sender = new(source.Store, source.Names, run.Id, source.Clock);
        if (!(await sender.ReadChangesAsync(ct)).TryGet(out var earlier, out var problems)
            || !(await loads.ReadAsync(ct)).TryGet(out var all, out problems))
        {
            return problems;
        }

        Demand(await gate.RefuseChangeAsync(user, run, [.. earlier, wanted], all.FindAll(other => other.Run != run.Id), ct));
        return await sender.SendAsync(wanted.Scenario, wanted.Load, wanted.By, CancellationToken.None, after: earlier.Length);
    }

    public async Task<Outcome<OrcaRunSummary>> DeleteAsync(string id, ClaimsPrincipal user, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(user);
        try
        {
            return await FindAsync(id, cancellationToken) is { } run && gate.ShowsFor(OrcaAction.Delete, user, run)
                ? await DeleteAsync(run, user, cancellationToken)
                : new Problem($"No run '{id}' was found.");
        }
        catch (IOException e)
        {
            return new Problem(e.Message) { IsTemporary = true };
        }
    }

    /// <exception cref="UnauthorizedAccessException">The gate refuses the user, or the host deletes nothing.</exception>
    public async Task<Outcome<OrcaRunSummary>> DeleteAsync(OrcaRun run, ClaimsPrincipal user, CancellationToken ct)
    {
        Demand(remover.IsOn ? null : new("This host deletes no runs, because Orca:AllowDelete is off."));
        if (!await finder.HasEndedAsync(run, ct))
        {
            return new Problem($"Run {run.Id} is in progress.") { Advice = "Stop it first." };
        }

        Demand(await gate.RefuseAsync(user, OrcaAction.Delete, run, ct));
        var summary = run.Summary;
        if (summary.IsOfExperiment)
        {
            return new Problem($"Run {run.Id} belongs to a comparison, a search, or a leak test.") { Advice = "Remove its folder." };
        }

        return await remover.DeleteAsync(run, RunGate.NameOf(user) ?? Anonymous, ct) is { } problem ? problem : summary;
    }

    /// <summary>Finds a run in progress that a user may see.</summary>
    private async Task<Outcome<OrcaRun>> OpenAsync(string id, ClaimsPrincipal user, OrcaAction action, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(user);
        try
        {
            if (await finder.FindAsync(id, asksArchive: false, ct) is not { State: not OrcaRunState.Ended } run
                || !gate.ShowsFor(action, user, run))
            {
                return new Problem($"No run '{id}' is in progress.");
            }

            return run.Completion.IsCompleted ? (await run.Completion).Problems[0] with { IsTemporary = true } : run;
        }
        catch (IOException e)
        {
            return new Problem(e.Message) { IsTemporary = true };
        }
    }

    private static void Demand(Problem? refusal)
    {
        if (refusal is not null)
        {
            throw new UnauthorizedAccessException(refusal.What);
        }
    }

    private OrcaStartException Forbid(ClaimsPrincipal? user, Problem refusal)
    {
        gate.LogRefusal(user, OrcaAction.Start, runId: null, refusal.What);
        return new(refusal) { IsForbidden = true };
    }

    // Only the rules know the team. If it has started or changed another run meanwhile, they decide again.
    private async Task<GateAnswer> AskInTurnAsync(ClaimsPrincipal? user, PreparedRun prepared, StartTurns turns, CancellationToken ct)
    {
        if (!gate.HasRules)
        {
            return new(Refusal: null);
        }

        await turns.LookAsync(ct);
        var answer = await AskAsync();
        if (answer is not { Refusal: null, Team: { } team })
        {
            return answer;
        }

        if (await turns.TakeAsync(team, ct) is { } outage)
        {
            throw new OrcaStartException(outage) { IsTransient = true };
        }

        return turns.HasMissedOne ? await AskAsync() : answer;

        async Task<GateAnswer> AskAsync() => (await loads.ReadAsync(ct)).TryGet(out var others, out var problems)
            ? await gate.AskToStartAsync(user, prepared, others, isProbe: false, ct)
            : throw new OrcaStartException(problems) { IsTransient = true };
    }

    // The run of a repeated request can be what fills the quota. Without a filter, only its starter gets it.
    private async Task<OrcaRun?> FindRepeatedAsync(Caller caller, CancellationToken ct)
    {
        var id = caller.Key is null ? null : await RunKey.FindAsync(swarm.Store, swarm.Names, caller.Key, caller.Request, ct);
        if (id is null || await FindStartedAsync(id, ct) is not { Summary: var summary } run)
        {
            return null;
        }

        return (gate.HidesRuns ? gate.Shows(caller.User, summary) : caller.HasStarted(run)) ? run : null;
    }

    private OrcaRun RequireShown(OrcaRun repeated, Caller caller) =>
        caller.User is null || caller.HasStarted(repeated) || gate.Shows(caller.User, repeated.Summary)
            ? repeated
            : throw new OrcaStartException(
                new Problem("The key belongs to another user's run.") { Code = ProblemCode.KeyInUse, Advice = "Choose another key." });

    private static T Require<T>(Outcome<T> outcome)
        where T : class => outcome.TryGet(out var value, out var problems) ? value : throw new OrcaStartException(problems);

    private static void Require(Problem? refusal)
    {
        if (refusal is not null)
        {
            throw new OrcaStartException(refusal);
        }
    }

    private int? CountDrones(OrcaOptions options) => swarm.IsSwarm ? null : options.Drones;

    /// <summary>Checks a request and the host's options, and returns those.</summary>
    private OrcaOptions Check(OrcaRunRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        Require(request.Check());
        try
        {
            var options = defaults.Create(Options.DefaultName);
            return check.Problems.Count == 0 ? options : throw new OrcaStartException([.. check.Problems]);
        }
        catch (Exception e) when (OptionsCheck.GetProblems(e) is [_, ..] problems)
        {
            throw new OrcaStartException([.. problems]);
        }
    }

    private async Task<RunKey?> ClaimAsync(Caller caller, string newId, CancellationToken ct)
    {
        if (caller.Key is null)
        {
            return null;
        }

        var claim = await RunKey.ClaimAsync(swarm.Store, swarm.Names, caller.Key, caller.Request, newId, ct);
        return claim.TryGet(out var key, out var problems)
            ? key
            : throw new OrcaStartException(problems) { IsTransient = problems[0].Code != ProblemCode.KeyInUse };
    }

    private async Task<OrcaRun?> FindStartedAsync(string id, CancellationToken ct)
    {
        try
        {
            return await finder.FindAsync(id, asksArchive: false, ct);
        }
        catch (IOException e)
        {
            throw new OrcaStartException(new Problem(e.Message) { IsTemporary = true }) { IsTransient = true };
        }
    }

    // Returns the run if it was announced, here or by a replica with the same key.
    private async Task<OrcaRun> ConfirmAsync(OrcaRun run)
    {
        if (run.IsFollowed)
        {
            // This host has only just begun to follow it, and may not know its plan and its starter yet.
            return await FindStartedAsync(run.Id, CancellationToken.None) ?? run;
        }

        if (run.Announced.Task.IsCompleted)
        {
            if (swarm.IsSwarm)
            {
                // The caller may ask for its place next.
                await swarm.ReadAsync(CancellationToken.None);
            }

            return run;
        }

        var failed = await run.Completion;
        var other = failed.IsLedElsewhere ? await FindStartedAsync(run.Id, CancellationToken.None) : null;
        return other ?? throw new OrcaStartException(failed.Problems) { IsTransient = failed.ExitCode != ExitCode.BadInput };
    }
}

/// <summary>Who starts a run.</summary>
/// <param name="User">The user, or null.</param>
/// <param name="Key">The key with which repeats start only one run, or null.</param>
/// <param name="Request">A text that is the same for each repeat.</param>
/// <param name="Fields">The request's values, by the fields of the dashboard's API. Null stands for one that has no text.</param>
internal sealed record Caller(ClaimsPrincipal? User, string? Key, string Request, IEnumerable<(string Field, string? Value)> Fields)
{
    /// <inheritdoc cref="RunTerms.Lease"/>
    public TimeSpan? Lease { get; init; }

    public bool HasStarted(OrcaRun run) => run.Summary.StartedBy is { } starter && starter == RunGate.NameOf(User);

    /// <summary>Returns the caller with a key that no other team has.</summary>
    public Caller In(string? team) => Key is null || team is null ? this : this with { Key = $"{team.Length}:{team}\0{Key}" };
}
