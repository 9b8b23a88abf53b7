using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>A web application on loopback, with the dashboard under <c>/load</c>.</summary>
public abstract class HostedDashboard : IAsyncLifetime
{
    protected const string Token = "operate-0123456789";
    protected const string ReadToken = "look-0123456789ab";

    protected static CancellationToken Ct => TestContext.Current.CancellationToken;

    protected WebApplication App { get; private set; } = null!;

    protected HttpClient Client { get; } = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false }) { DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };

    protected string Reports => Path.Combine(Shop.Folder, "reports");

    private protected Workshop Shop { get; } = new();

    public virtual async ValueTask InitializeAsync()
    {
        var builder = DashboardServer.CreateBuilder("http://127.0.0.1:0");
        builder.AddOrcaDashboard(options => (options.Token, options.ReadToken) = (Token, ReadToken)).Services.Configure<OrcaOptions>(options =>
        {
            (options.Out, options.Cache, options.NuGetConfigRoot, options.Isolation) = (Reports, Shop.Cache, Shop.Folder, TestIsolation.InProcess);
            options.Feeds.Add(Shop.Feed);
            options.AllowedPackages.Add("Acme.*");
            options.AllowedTargets.Add("127.0.0.1");
        });
        App = Build(builder);
        await App.StartAsync(Ct);
        Client.BaseAddress = new($"{App.Urls.Single()}/load/");
    }

    public virtual async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await App.StopAsync();
        await App.DisposeAsync();
        Shop.Dispose();
        GC.SuppressFinalize(this);
    }

    protected virtual WebApplication Build(WebApplicationBuilder builder)
    {
        var app = builder.Build();
        app.MapOrcaDashboard("/load");
        return app;
    }

    protected async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Client.GetStringAsync(path, Ct))!;

    protected async Task<JsonNode> PostAsync(string path, object command, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using var response = await Client.PostAsJsonAsync(path, command, Ct);
        var body = await response.Content.ReadAsStringAsync(Ct);
        Assert.True(response.StatusCode == expected, $"{response.StatusCode}: {body}");
        return JsonNode.Parse(body)!;
    }

    /// <summary>Sends a request such as <c>POST api/check</c> with headers such as <c>Host: a|Origin: b</c>, and returns its status.</summary>
    protected async Task<int> StatusOfAsync(string line, string headers = "", string body = "{}")
    {
        using var request = new HttpRequestMessage(new(line.Split(' ')[0]), line.Split(' ')[1]) { Content = line.StartsWith('P') ? new StringContent(body) : null };
        foreach (var header in headers.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(header => header.Split(": ")))
        {
            request.Headers.Add(header[0], header[1]);
        }

        using var response = await Client.SendAsync(request, Ct);
        return (int)response.StatusCode;
    }
}
