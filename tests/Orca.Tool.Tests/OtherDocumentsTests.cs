using System.Text;
using Orca.Hosting.Sources;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>A well-known file that isn't a plan gets one sentence, and not an error for each of its keys.</summary>
public sealed class OtherDocumentsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("run", "api.json", """{"info":{},"tags":[],"paths":{},"openapi":"3.1.0"}""", "An OpenAPI document lists")]
    [InlineData("validate", "api.json", """{"swagger":"2.0"}""", "An OpenAPI document lists")]
    [InlineData("run", "api.YML", "# Shop\r\n---\r\nopenapi: 3.0.0\r\n", "An OpenAPI document lists")]
    [InlineData("run", "shop.json", """{"info":{},"item":[]}""", "is a Postman collection")]
    [InlineData("run", "visit.har", """{"log":{"entries":[""", "orca new --from visit.har")]
    [InlineData("validate", "load.yml", "config:\n  target: x\nscenarios: []", "is a script of Artillery")]
    [InlineData("lock", "appsettings.json", """{ /* Mine */ "Logging":{}, }""", "application settings")]
    [InlineData("run", "http-client.env.json", """{"dev":{}}""", "Name the .http file")]
    [InlineData("run", "plan.json", """{"scenarios":{},"log":true}""", "'log' isn't a known key")]
    public async Task Command_FileOfAnotherKind_SaysWhatItIs(string command, string file, string text, string expected)
    {
        _folder.Write(file, text);

        var ended = await OrcaHere.RunAsync(_folder.Path, command, file);

        Assert.Equal(2, ended.ExitCode);
        Assert.Contains(expected, ended.Error);
        Assert.Equal(file == "plan.json", ended.Error.Contains("known key"));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Refuse_LargeFileWithAByteOrderMark_IsRecognized(string encoding)
    {
        var text = $$"""{"openapi":"3.0.0","x":"{{new string('x', 2_000_000)}}"}""";
        File.WriteAllText(_folder.At("a.json"), text, Encoding.GetEncoding(encoding));

        Assert.Same(OtherDocuments.OpenApi, OtherDocuments.Refuse(_folder.At("a.json")));
    }

    [Fact]
    public void Refuse_PlanWithTheNameOrTheWordsOfAnotherKind_IsAccepted() => Assert.Null(
        OtherDocuments.Refuse(_folder.Write("openapi.json", """{"name":"a","tags":{"openapi":"3.0"},"scenarios":{"log":{}}}""")));

    [Fact]
    public void Refuse_ReportOfARelease_IsRecognized() => Assert.All(
        Directory.GetFiles(Repository.PathOf("tests", "Stored"), "report.json", SearchOption.AllDirectories).DefaultIfEmpty("none"),
        file => Assert.Contains("the report of a run", OtherDocuments.Refuse(file)?.What));
}
