using System.Globalization;
using System.Text;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Lets a team start or change one run at a time on all replicas, so that its rule sees each of its runs.</summary>
/// <remarks>A team's register has the time until which its turn is taken.</remarks>
internal sealed class StartTurns(ISwarmStore store, SwarmNames names, TimeProvider clock) : IAsyncDisposable
{
    // A killed replica doesn't give its turn back.
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private Dictionary<string, Register> _seen = [];
    private Register? _taken;

    /// <summary>Gets whether the team has had another turn between the look and this one.</summary>
    public bool HasMissedOne { get; private set; }

    /// <summary>Notes the starts so far. Call it before asking the rules.</summary>
    public async Task LookAsync(CancellationToken ct) =>
        _seen = (await store.ReadAsync(names.Starts, null, ct)).TryGet(out var stored, out _) ? stored : [];

    /// <summary>Waits for a team's turn, and keeps it until disposed. Returns why it can't, or null.</summary>
    public async Task<Problem?> TakeAsync(string team, CancellationToken ct)
    {
        var name = Convert.ToHexStringLower(Encoding.UTF8.GetBytes(team));
        while (true)
        {
            if (!(await store.PutAsync(names.Starts, [], [], null, ct)).TryGet(out var reply, out var problems)
                || !(await store.ReadAsync(names.Starts, [name], ct)).TryGet(out var stored, out problems))
            {
                return problems[0];
            }

            var last = stored.GetValueOrDefault(name);
            if (ReadEnd(last) <= reply.Time.ToUnixTimeMilliseconds())
            {
                var end = (reply.Time + LongestTurn).ToUnixTimeMilliseconds();
                Register own = new(name, last.Version + 1, Encoding.UTF8.GetBytes(FormattableString.Invariant($"{end} {Guid.NewGuid()}")));
                if (!(await store.PutAsync(names.Starts, [own], [(name, last.Version)], null, default)).TryGet(out _, out problems)
                    || !(await store.ReadAsync(names.Starts, [name], default)).TryGet(out stored, out problems))
                {
                    return problems[0];
                }

                if (stored.GetValueOrDefault(name).Value.Span.SequenceEqual(own.Value.Span))
                {
                    _taken = own;
                    HasMissedOne = last.Version != _seen.GetValueOrDefault(name).Version;
                    return null;
                }
            }

            await Task.Delay(Pause, clock, ct);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_taken is { } taken)
        {
            await store.PutAsync(names.Starts, [taken with { Version = taken.Version + 1, Value = "0"u8.ToArray() }], [], null, default);
        }
    }

    private static long ReadEnd(Register turn) =>
        long.TryParse(Encoding.UTF8.GetString(turn.Value.Span).Split(' ')[0], CultureInfo.InvariantCulture, out var end) ? end : 0;
}
