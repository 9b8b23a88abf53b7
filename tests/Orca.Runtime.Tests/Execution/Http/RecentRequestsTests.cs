using Orca.Execution.Http;
using Orca.TestKit;

namespace Orca.Tests.Execution.Http;

public sealed class RecentRequestsTests
{
    [Fact]
    public void Add_SuccessfulRequests_AllocatesNothing()
    {
        // Each try has a new instance, so that a list can't have grown in an earlier one.
        var unused = new Stack<RecentRequests>(Enumerable.Range(0, 10).Select(_ => new RecentRequests(null!)));
        var requests = Enumerable.Range(0, 10)
            .Select(i => new HttpRequestMessage(HttpMethod.Post, $"http://host/{i}") { Content = new StringContent("a") }).ToArray();

        Assert.Equal(0, Allocations.LeastOf(Iterate));

        void Iterate()
        {
            var recent = unused.Pop();
            foreach (var request in requests)
            {
                recent.Add(request);
                recent.HideInEndpoint().Dispose();
            }

            recent.Clear();
        }
    }
}
