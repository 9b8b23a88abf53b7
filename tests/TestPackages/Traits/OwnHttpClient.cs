/// <summary>Sends with a client of IHttpClientFactory, through a handler of the factory and one of the user.</summary>
public sealed class SampleLoadTest : ILoadTest
{
    private System.Net.Http.HttpClient _client = null!;

    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct)
    {
        var services = new ServiceCollection();
        services.AddHttpClient("shop").AddHttpMessageHandler(() => new Via("factory"));
        _client = services.MeasureHttpClients().BuildServiceProvider().GetRequiredService<System.Net.Http.IHttpClientFactory>().CreateClient("shop");
        context.AddHttpHandler(user => new Via($"{user.Id}"));
        return default;
    }

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
        user.Check("via", await user.StepAsync("get", ct => _client.GetStringAsync(user.Http.BaseAddress, ct)) == $"factory, {user.Id}");

    private sealed class Via(string name) : System.Net.Http.DelegatingHandler
    {
        protected override Task<System.Net.Http.HttpResponseMessage> SendAsync(System.Net.Http.HttpRequestMessage request, CancellationToken ct)
        {
            request.Headers.Add("X-Via", name);
            return base.SendAsync(request, ct);
        }
    }
}
