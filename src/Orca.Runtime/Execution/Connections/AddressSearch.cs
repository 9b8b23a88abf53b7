using System.Net;
using System.Net.Sockets;
using Orca.Execution.Platform;

namespace Orca.Execution.Connections;

/// <summary>Finds the address of a host that takes a connection.</summary>
internal sealed class AddressSearch(TimeProvider time, Func<IPAddress, CancellationToken, ValueTask<Stream>> connect)
{
    // RFC 8305, section 5, recommends 250 ms and allows 10. Here the wait counts in the time of the first requests.
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(20);

    /// <summary>Tries one address after the other.</summary>
    public async Task<(Stream Stream, AddressFamily Family)> InTurnAsync(IPAddress[] addresses, CancellationToken ct)
    {
        SocketException? atLimit = null;
        for (var i = 0; ; i++)
        {
            try
            {
                return (await connect(addresses[i], ct), addresses[i].AddressFamily);
            }
            catch (SocketException e) when (i + 1 < addresses.Length)
            {
                // The next address may work.
                atLimit ??= IsLimit(e) ? e : null;
            }
            catch (SocketException) when (atLimit is not null)
            {
                // The target may listen only on the address for which this drone had no port.
                throw atLimit;
            }
        }
    }

    /// <summary>Tries IPv6 and IPv4 side by side. The family of the first address has a head start.</summary>
    /// <remarks>A family can be slow to fail: Windows takes 2 s to refuse a connection, and a broken route never answers.</remarks>
    public async Task<(Stream Stream, AddressFamily Family)> RaceAsync(IPAddress[] addresses, CancellationToken ct)
    {
        var byPreference = addresses.ToLookup(address => address.AddressFamily == addresses[0].AddressFamily);
        if (byPreference.Count == 1)
        {
            return await InTurnAsync(addresses, ct);
        }

        using var race = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var first = InTurnAsync([.. byPreference[true]], race.Token);
        await Task.WhenAny(first, Task.Delay(HeadStart, time, ct));
        if (first.IsCompletedSuccessfully)
        {
            return await first;
        }

        var second = InTurnAsync([.. byPreference[false]], race.Token);
        await foreach (var ended in Task.WhenEach(first, second))
        {
            if (ended.IsCompletedSuccessfully)
            {
                await race.CancelAsync();
            }
        }

        var (winner, loser) = first.IsCompletedSuccessfully || (!second.IsCompletedSuccessfully && IsLimit(first.Exception?.InnerException))
            ? (first, second)
            : (second, first);
        if (loser.Exception is null && !loser.IsCanceled)
        {
            await (await loser).Stream.DisposeAsync();
        }

        return await winner;
    }

    private static bool IsLimit(Exception? failure) => failure is not null && LimitErrors.FindKind(failure) is not null;
}
