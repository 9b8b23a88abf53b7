using Microsoft.AspNetCore.Mvc.Testing;
using Orca;
using Xunit;

namespace Shop.Tests;

public sealed class ShopTests(WebApplicationFactory<Program> factory) : IClassFixture<WebApplicationFactory<Program>>
{
    [Fact]
    public async Task ProductsWorkForManyUsers()
    {
        var result = await LoadTest.Create()
            .Target("http://localhost/")
            .HttpTransport(factory.Server.CreateHandler)
            .Scenario("browse", Load.Iterations(500, users: 10).For(minutes: 1), (user, ct) => user.Http.GetAsync("/products", ct))
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(500, result.EnsurePassed().Report!.Totals.Ok);
    }
}
