namespace Orca.Tests;

/// <summary>Requests without a page, such as those of a .http file, that end on a log-in page.</summary>
public sealed class LoginRedirectTests
{
    [Theory]
    [InlineData("GET /orders", "/login", false, true)]
    [InlineData("GET /orders", "/Account/SignIn?ReturnUrl=%2Forders", false, true)]
    [InlineData("POST /cart", "/login?next=/cart", false, true)]
    [InlineData("GET /orders", "/login", true, false)]
    [InlineData("POST /register", "/login", false, false)]
    [InlineData("GET /logout", "/login", false, false)]
    [InlineData("GET /orders", "/authors?from=/orders", false, false)]
    [InlineData("GET /orders", "/sso", false, false)]
    public async Task Run_RedirectedAgainAndAgain_FailsUnlessItLogsIn(string request, string location, bool logsIn, bool fails)
    {
        var (method, path, reached) = (request.Split(' ')[0], request.Split(' ')[1], location.Split('?')[0]);
        await using var site = await Site.StartAsync(
            (request, location), ("GET /sso", "/home"), ("GET /home", "Hello"), ($"GET {reached}", "A form"), ("POST /login", "/home"));

        var result = await site.RunAsync(times: 5, visit: async (user, ct) =>
        {
            using var response = await user.Http.SendAsync(new(new(method), path), ct);
            if (logsIn)
            {
                using var login = await user.Http.PostAsync("/login", new StringContent("p=sesame"), ct);
            }
        });

        var sentence = result.Report!.Sentence;
        Assert.Equal(5, site.Log.Count(received => received is { Method: "GET" } && received.Target == location));
        Assert.Equal((fails ? ExitCode.Failed : ExitCode.Passed, false), (result.ExitCode, sentence.IsWarning));
        Assert.Equal(fails, sentence.Text.Contains($"'visit' was sent to the log-in page {reached} 5 times, and never filled it."));
        Assert.Equal(fails, sentence.ToString().Contains($"The redirects came from {request}."));
    }
}
