using System.Net;

namespace Company.LoadTests_1;

/// <summary>Simulates a visitor who opens the home page and reads it for a moment.</summary>
[LoadTest("scenario-1", Description = "Visits the home page.")]
public sealed class Scenario1LoadTest(SiteOptions site) : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        // Orca measures each step. An exception fails the step and the iteration.
        var status = await user.StepAsync("home", async ct =>
        {
            using var response = await user.Http.GetAsync(site.HomePath, ct);
            response.EnsureSuccessStatusCode();
            return response.StatusCode;
        });

        // Orca counts each check. A failed check doesn't fail the iteration, but a threshold can use it.
        user.Check("answers", status == HttpStatusCode.OK);

        await user.ThinkAsync(TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(600));
    }
}
