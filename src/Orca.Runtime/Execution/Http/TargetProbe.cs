using Orca.Execution.Connections;
using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <summary>Checks that this drone can connect to the target, with its proxy and TLS. It sends no request.</summary>
internal static class TargetProbe
{
    private const int Attempts = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.3);

    public static async Task<ConnectionCheck> CheckAsync(HttpConnections connections, Uri target, TimeProvider clock, CancellationToken ct)
    {
        using var limit = new CancellationTokenSource(ConnectionCheck.TimeLimit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var opening = await connections.OpenAndCloseAsync(target, either.Token);
                var time = clock.GetElapsedTime(opening.Resolved ?? opening.Began, opening.Connected);
                return new() { ConnectMs = Math.Round(time.TotalMilliseconds, 3) };
            }
            catch (OperationCanceledException) when (!ct.IsCancellationRequested)
            {
                var seconds = ConnectionCheck.TimeLimit.TotalSeconds;
                return new() { Kind = nameof(TimeoutException), Failure = $"no connection within {seconds:0} s" };
            }
            catch (HttpRequestException e) when (attempt == Attempts)
            {
                var message = PlainText.OneLine(Credentials.Hide(ErrorKind.GetMessage(e)));
                return new() { Kind = ErrorKind.From(e), Failure = message.TrimEnd('.') };
            }
            catch (HttpRequestException)
            {
                await Task.Delay(Pause, clock, ct);
            }
        }
    }
}
