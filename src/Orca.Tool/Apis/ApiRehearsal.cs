using Orca.Execution.Users;
using Orca.Plans;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Sends the reading calls as the test will, and notes how long the slowest success took.</summary>
/// <param name="secrets">The texts that no comment may repeat.</param>
internal sealed class ApiRehearsal(List<string> secrets)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private const int LongestAnswer = 120, MostSilences = 3;

    private int _silences;

    public TimeSpan Slowest { get; private set; }

    /// <summary>Answers in place of a server, with a sample of the operation's schema.</summary>
    public static Task<ApiAnswer> ImagineAsync(ApiCall call) =>
        Task.FromResult(new ApiAnswer(200, new Samples(isAnswer: true).Of(call.Operation.Answer)?.ToJsonString() ?? ""));

    public async Task<ApiAnswer> SendAsync(VirtualUser user, ApiCall call, CancellationToken ct)
    {
        if (!call.Operation.IsRead)
        {
            throw new ArgumentException($"A rehearsal never sends {call.Operation.Name}.", nameof(call));
        }

        if (call.Arguments.Select(one => one.Value).OfType<Secret>().FirstOrDefault(one => !OneUser.HasSecret(one.Name)) is { } missing)
        {
            return new(0, $"it needs the environment variable Orca__Secrets__{missing.Name}.");
        }

        return _silences < MostSilences
            ? await TryAsync(user, call, ct)
            : new(0, $"Orca didn't send it, because {MostSilences} requests in a row had got no response.");
    }

    private async Task<ApiAnswer> TryAsync(VirtualUser user, ApiCall call, CancellationToken ct)
    {
        var began = user.Context.Clock.GetTimestamp();
        try
        {
            var reply = await call.Headers.Aggregate(user.Call(), (rest, header) => rest.Header(header.Name, header.Value))
                .SendAsync(call.Operation.Method, call.Address, ct);
            _silences = 0;
            if (reply.Status is < 200 or >= 300)
            {
                return new(reply.Status, Hide(reply.Content, call, user));
            }

            Slowest = TimeSpan.Max(Slowest, user.Context.Clock.GetElapsedTime(began));
            return new(reply.Status, reply.Content);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is not OutOfMemoryException)
        {
            _silences += user.Context.Clock.GetElapsedTime(began) >= 0.9 * Timeout ? 1 : 0;
            return new(0, Hide(e.Message, call, user));
        }
    }

    private string Hide(string text, ApiCall call, VirtualUser user)
    {
        // Only the user knows the token or the header that its login has sent.
        using var sent = ((UserLoop)user).HideSecrets();
        var hidden = secrets.Concat(call.Arguments.Where(one => one.Value is Secret).Select(one => one.Text))
            .SelectMany(secret => secret.Split(' ').TakeLast(1)).Where(secret => secret is not "")
            .SelectMany(secret => (string[])[secret, Uri.EscapeDataString(secret)])
            .Aggregate(text, (rest, secret) => rest.Replace(secret, "***", StringComparison.Ordinal));
        var words = SecretMask.None.Hide(PlainText.Cut(hidden, 10_000)).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return PlainText.Cut(PlainText.OneLine(string.Join(' ', words)), LongestAnswer);
    }
}
