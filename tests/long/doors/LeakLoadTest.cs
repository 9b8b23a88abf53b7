using System.Net.Http.Json;
using Microsoft.Extensions.Logging;
using Orca;

namespace Acme.Leaks;

// Sends each kind of secret with each kind of client to a server that repeats them all, and then quotes its response.
public sealed class LeakLoadTest : ILoadTest, ISwarmSetup
{
    private (string Password, string Hook) _account;
    private HttpClient[] _otherClients = [];

    public async ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct)
    {
        context.Share("ticket", await context.Http.GetStringAsync("/ticket", ct));
        return null;
    }

    public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => default;

    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct)
    {
        _account = context.Data("accounts.csv").ReadCsv(row => (row["password"], row["hook"])).First();
        _otherClients = [new(context.SharedHttpHandler, disposeHandler: false), new()];
        return default;
    }

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        var context = user.Context;
        await user.Http.GetAsync("/away", ct);
        await user.Http.GetAsync(context.Parameters["second"], ct);
        foreach (var (index, client) in _otherClients.Prepend(user.Http).Index())
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(context.Target!, $"/hooks/{_account.Hook}/{index}"))
            {
                Headers = { { "X-Pin", context.Parameters["pin"] }, { "X-Ticket", context.FromSetUp("ticket") } },
                Content = JsonContent.Create(new { password = _account.Password }),
            };
            using var response = await client.SendAsync(request, ct);
            var echo = await response.Content.ReadAsStringAsync(ct);
            user.Fail($"echo {index}", echo);
            context.Logger.LogWarning("The server said {Echo}", echo);
        }
    }
}
