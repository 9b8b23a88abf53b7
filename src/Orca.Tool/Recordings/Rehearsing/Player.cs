using System.Collections.Immutable;
using Orca.Plans;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Plays the script of a visit once.</summary>
/// <param name="Name">The account's name.</param>
/// <param name="Password">Its password.</param>
/// <param name="Hosts">The addresses whose hosts and ports it may send to.</param>
/// <param name="DataFolder">The test's folder <c>data</c>.</param>
internal sealed record Player(string Name, string Password, List<Uri> Hosts, string DataFolder)
{
    public async Task<Replay> PlayAsync(TracedVisit visit, ImmutableHashSet<string> allowed, CancellationToken ct)
    {
        var (headers, language) = (ImmutableDictionary<string, string>.Empty, visit.Script.Language);
        var http = new HttpSettings { Headers = language is null ? headers : headers.Add("Accept-Language", language) };
        var played = await new OneUser(visit.Script.Plan.Target, http, Hosts, DataFolder)
            .RunAsync(user => new ScriptRun(visit, user, this, allowed).RunAsync(ct), ct);
        return played.TryGet(out var replay, out var problems)
            ? replay
            : new(visit) { Difference = new(new(0, StepPart.Action), problems[0].What) { IsFinal = true } };
    }
}
