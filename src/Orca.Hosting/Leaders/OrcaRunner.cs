using System.Security.Claims;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Runs;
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

        var caller = new Caller(request.User, request.Key, request.Key is null ? "" : request.WriteText());
        return await StartAsync(options, prepared, caller, cancellationToken);
    }

    /// <summary>Starts a prepared run if the gate lets it pass, and waits until it is announced.</summary>
    public async Task<OrcaRun> StartAsync(OrcaOptions options, PreparedRun prepared, Caller caller, CancellationToken ct)
    {
        Require(options.Allowed.Refuse(prepared.Plan));
        if (!(await gate.AdmitAsync(caller.User, prepared, ct)).TryGet(out var admitted, out var refusal))
        {
            throw new OrcaStartException(refusal) { IsForbidden = true };
        }

        var newId = RunLauncher.CreateRunId(clock);
        var key = await ClaimAsync(caller, newId, ct);
        var id = key?.Run ?? newId;
        if (id != newId && await FindStartedAsync(id, ct) is { } earlier)
        {
            return earlier;
        }

        var terms = new RunTerms
        {
            StartedBy = RunGate.NameOf(caller.User),
            QueueTimeout = options.QueueTimeout,
            HandsOver = led.HandsOver(options),
            Key = key,
        };
        ct.ThrowIfCancellationRequested();
        var run = led.Start(id, options, admitted with { Terms = terms });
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

        return await ConfirmAsync(run);
    }

    public async Task<Outcome<OrcaRun>> StopAsync(
        string id, ClaimsPrincipal user, string reason, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        if (!(await OpenAsync(id, user, OrcaAction.Stop, cancellationToken)).TryGet(out var run, out var problems))
        {
            return problems;
        }

        var name = RunGate.NameOf(user);
        var stop = new StopRequest($"{name ?? Anonymous}: {reason}") { By = name };
        return await run.SendStopAsync(stop, cancellationToken) is { } problem ? problem : run;
    }

    public async Task<Outcome<LoadChange>> ChangeLoadAsync(
        string id, ClaimsPrincipal user, string scenario, string load, CancellationToken cancellationToken = default) =>
        (await OpenAsync(id, user, OrcaAction.Change, cancellationToken)).TryGet(out var run, out var problems)
            ? await run.ChangeLoadAsync(scenario, load, RunGate.NameOf(user) ?? Anonymous, cancellationToken)
            : problems;

    /// <summary>Finds a run in progress for a user who wants to change or stop it.</summary>
    /// <exception cref="UnauthorizedAccessException">The gate refuses the user.</exception>
    private async Task<Outcome<OrcaRun>> OpenAsync(string id, ClaimsPrincipal user, OrcaAction action, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(user);
        try
        {
            if (await finder.FindAsync(id, asksArchive: false, ct) is not { State: not OrcaRunState.Ended } run)
            {
                return new Problem($"No run '{id}' is in progress.");
            }

            if (run.Completion.IsCompleted)
            {
                return (await run.Completion).Problems;
            }

            return await gate.RefuseAsync(user, action, run, ct) is { } refusal ? throw new UnauthorizedAccessException(refusal.What) : run;
        }
        catch (IOException e)
        {
            return new Problem(e.Message);
        }
    }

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
            throw new OrcaStartException(new Problem(e.Message)) { IsTransient = true };
        }
    }

    // Returns the run if it was announced, here or by a replica with the same key.
    private async Task<OrcaRun> ConfirmAsync(OrcaRun run)
    {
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
internal sealed record Caller(ClaimsPrincipal? User, string? Key, string Request);
