using System.Net;
using Orca.Execution.Platform;

namespace Orca.Execution.Connections;

/// <summary>Finds the address of a host that takes a connection.</summary>
internal sealed class AddressSearch(TimeProvider time, Func<IPAddress, CancellationToken, ValueTask<Attempt>> connect)
{
    // RFC 8305, section 5, recommends 250 ms and allows 10. Here the wait counts in the time of the first requests.
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(20);

    /// <summary>Tries one address after the other.</summary>
    public async Task<Attempt> InTurnAsync(IPAddress[] addresses, CancellationToken ct)
    {
        Attempt failed = default;
        foreach (var address in addresses)
        {
            var attempt = await connect(address, ct);
            if (attempt.Stream is not null)
            {
                return attempt with { Family = address.AddressFamily };
            }

            // The target may listen only on the address for which this drone had no port.
            failed = IsLimit(failed) ? failed : attempt;
        }

        return failed;
    }

    /// <summary>Tries IPv6 and IPv4 side by side. The family of the first address has a head start.</summary>
    /// <remarks>A family can be slow to fail: Windows takes 2 s to refuse a connection, and a broken route never answers.</remarks>
    public async Task<Attempt> RaceAsync(IPAddress[] addresses, CancellationToken ct)
    {
        var byPreference = addresses.ToLookup(address => address.AddressFamily == addresses[0].AddressFamily);
        if (byPreference.Count == 1)
        {
            return await InTurnAsync(addresses, ct);
        }

        using var race = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var first = InTurnAsync([.. byPreference[true]], race.Token);
        await Task.WhenAny(first, Task.Delay(HeadStart, time, ct));
        if (await HasConnectedAsync(first))
        {
            return await first;
        }

        var second = InTurnAsync([.. byPreference[false]], race.Token);
        await foreach (var ended in Task.WhenEach(first, second))
        {
            if (await HasConnectedAsync(ended))
            {
                await race.CancelAsync();
            }
        }

        if (await HasConnectedAsync(second) && !await HasConnectedAsync(first))
        {
            return await second;
        }

        if (await HasConnectedAsync(second))
        {
            await (await second).Stream!.DisposeAsync();
        }

        var preferred = await first;
        return preferred.Stream is not null || IsLimit(preferred) ? preferred : await second;
    }

    // Reading the exception keeps that of a loser from counting as unobserved.
    private static async ValueTask<bool> HasConnectedAsync(Task<Attempt> attempt) =>
        attempt is { Exception: null, IsCompletedSuccessfully: true } && (await attempt).Stream is not null;

    private static bool IsLimit(Attempt attempt) => attempt.Refusal is { } refusal && LimitErrors.FindKind(refusal) is not null;
}
