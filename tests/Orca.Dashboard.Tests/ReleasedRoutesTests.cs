using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

public sealed class ReleasedRoutesTests : HostedDashboard
{
    [Fact]
    public void Routes_OfTheRelease_AreMapped()
    {
        var mapped =
            from endpoint in App.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            from method in endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods
            select $"{method} {endpoint.RoutePattern.RawText}";

        Faults.None(File.ReadLines(ReleasedRecord.PathOf("routes.txt")).Except(mapped));
    }
}
