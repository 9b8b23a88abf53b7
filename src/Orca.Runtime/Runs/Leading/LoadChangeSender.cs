using System.Security.Cryptography;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Asks the leader of a run to change the load, and waits until the run document has the change.</summary>
internal sealed class LoadChangeSender(ISwarmStore store, SwarmNames names, string run, TimeProvider clock)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    // Longer than the request is valid, so that no leader obeys it after the sender has given up.
    private static readonly TimeSpan Timeout = RunTimings.ChangeExpiresAfter + TimeSpan.FromSeconds(2);

    /// <summary>Reads the changes by hand that the run has had.</summary>
    public async Task<Outcome<LoadChange[]>> ReadChangesAsync(CancellationToken ct)
    {
        if (!(await store.ReadAsync(names.Run(run), ["run"], ct)).TryGet(out var registers, out var problems))
        {
            return problems;
        }

        return registers.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var document, out _)
            ? document.AllChanges.Where(change => change.IsByHand).ToArray()
            : Array.Empty<LoadChange>();
    }

    public async Task<Outcome<LoadChange>> SendAsync(string scenario, string load, string by, CancellationToken ct, int? after = null)
    {
        if (!(await store.PutAsync(names.Run(run), [], [], null, ct)).TryGet(out var reply, out var problems))
        {
            return problems;
        }

        var began = clock.GetTimestamp();
        var request =
            new LoadRequest(RandomNumberGenerator.GetHexString(16, lowercase: true), scenario, load, by, reply.Time) { After = after };
        for (var waited = TimeSpan.Zero; waited < Timeout; waited = clock.GetElapsedTime(began))
        {
            if ((await store.ReadAsync(names.Run(run), null, ct)).TryGet(out var registers, out problems) && registers.ContainsKey("run"))
            {
                if (FindAnswer(request, registers, reply.Time + waited) is { } answer)
                {
                    return answer;
                }

                if (!registers.ContainsKey(LoadRequest.Prefix + request.Id))
                {
                    await store.PutAsync(names.Run(run), [new(LoadRequest.Prefix + request.Id, 1, SwarmJson.Write(request))], [], names.LeaderChannel(run), ct);
                }
            }

            await Task.Delay(PollPeriod, clock, ct);
        }

        return problems is [var away, ..]
            ? away with { Advice = "The events of the run show whether the load was changed." }
            : new Problem($"No leader of run '{run}' confirmed the change within {Timeout.TotalSeconds:0} s, so it has expired.") { Advice = "If the leader is gone, start another with 'orca resume'." };
    }

    // Returns the change, or why no leader will make it, or null while one still can.
    private static Outcome<LoadChange>? FindAnswer(LoadRequest request, Dictionary<string, Register> registers, DateTimeOffset now)
    {
        if (!SwarmJson.ReadRun(registers["run"]).TryGet(out var document, out var problems)
            || !document.ReadPlan().TryGet(out var plan, out problems))
        {
            return problems;
        }

        if (document.Changes.FirstOrDefault(change => change.Id == request.Id) is { } obeyed)
        {
            return obeyed;
        }

        var check = LoadChangeRules.Check(request, now - (document.StartTime ?? now), document, plan);
        return check.Problems.IsEmpty ? default(Outcome<LoadChange>?) : check;
    }
}

internal static class SwarmLoadChanges
{
    /// <summary>
    /// Asks the leader of any run to change the load of a scenario. Returns the change once the leader has announced it.
    /// </summary>
    public static async Task<Outcome<LoadChange>> ChangeLoadAsync(
        this SwarmOverview swarm, string run, string scenario, string load, string by, TimeProvider clock, CancellationToken ct) =>
        await swarm.CheckRunAsync(run, ct) is { } problem
            ? problem
            : await new LoadChangeSender(swarm.Store, swarm.Names, run, clock).SendAsync(scenario, load, by, ct);
}
