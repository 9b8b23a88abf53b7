using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

public sealed class AddElasticsearchTests
{
    private static readonly System.Reflection.Assembly Library = typeof(ElasticsearchOptions).Assembly;

    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(Library));

    [Fact]
    public void LogEvents_InLibrary_HaveUniqueIdsInTheirRange() => Faults.None(LogEvents.FaultsIn(typeof(Problem).Assembly, Library));

    [Fact]
    public async Task AddElasticsearch_Twice_RegistersOneSinkAndKeepsBothSettings()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection([new("Orca:Elasticsearch:ApiKey", "id:key"), new("Orca:Elasticsearch:Url", "http://other:9200")]);
        builder.AddOrcaSwarm(options => options.Package = "Acme.Tests").AddElasticsearch(elastic => elastic.Url = "http://127.0.0.1:9200").AddElasticsearch(elastic => elastic.Kibana = "http://127.0.0.1:5601");
        await using var services = builder.Services.BuildServiceProvider();

        Assert.Single(services.GetServices<IRunSink>().OfType<ElasticsearchSink>());
        var options = services.GetRequiredService<IOptions<ElasticsearchOptions>>().Value;
        Assert.Equal(("http://127.0.0.1:9200", "http://127.0.0.1:5601", "id:key"), (options.Url, options.Kibana, options.ApiKey));
    }

    [Theory]
    [InlineData("Url", "", "Orca:Elasticsearch:Url is empty. Set an address such as https://elastic.example:9200.")]
    [InlineData("Url", "elastic:9200", "Orca:Elasticsearch:Url is 'elastic:9200', which isn't an http or https address.")]
    [InlineData("Url", "http://me:secret@elastic:9200", "Orca:Elasticsearch:Url contains credentials for elastic. Set UserName and Password instead.")]
    [InlineData("UserName", "me", "Orca:Elasticsearch:UserName needs Password, and the other way round. Set both.")]
    [InlineData("Fingerprint", "12:34", "Orca:Elasticsearch:Fingerprint is '12:34', but a SHA-256 fingerprint has 64 hexadecimal digits.")]
    [InlineData("CaFile", "/no/such.pem", "Orca:Elasticsearch:CaFile is '/no/such.pem', which can't be read:")]
    [Trait("Duration", "Slow")]
    public async Task RunOrcaAsync_InvalidOption_ReturnsOneProblem(string option, string value, string expected)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection([new("Orca:Elasticsearch:Url", "http://127.0.0.1:9200")]).AddInMemoryCollection([new($"Orca:Elasticsearch:{option}", value)]);
        builder.AddOrcaSwarm(options => options.Package = "Acme.Tests").AddElasticsearch();

        var result = await builder.Build().RunOrcaAsync(TestContext.Current.CancellationToken);

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        Assert.StartsWith(expected, Assert.Single(result.Problems).ToString(), StringComparison.Ordinal);
    }
}
