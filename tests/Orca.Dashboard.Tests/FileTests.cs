using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Dashboard;
using Orca.Hosting;

namespace Orca.Tests.Dashboard;

/// <summary>The files that the dashboard offers to start.</summary>
public sealed class FileTests : HostedDashboard
{
    private const string Request = "GET http://127.0.0.1:1/";

    private string Folder => Path.Combine(Shop.Folder, "tests");

    [Fact]
    public async Task Check_Folder_OffersOnlyItsOwnTests()
    {
        Assert.Equal(["broken.http", "load.cs", "my shop.REST", "shop.http", "two.http"], await ListAsync());

        App.Services.GetRequiredService<IOptions<DashboardOptions>>().Value.TestFolder = new DashboardOptions().TestFolder;
        Assert.Empty(await ListAsync());
        Assert.Contains("doesn't offer", await RejectAsync(new() { ["file"] = "shop.http" }, "file"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_AnythingButAnOfferedName_IsRejected()
    {
        string[] names =
            ["../outside.http", "./shop.http", "inner/inner.http", "linked.http", ".hidden.http", "Program.cs", "shop.http\0"];
        foreach (var name in names.Append(Path.Combine(Folder, "shop.http")))
        {
            Assert.Contains("doesn't offer", await RejectAsync(new() { ["file"] = name }, "file"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("""{ "file": "load.cs" }""", "file", "does not allow load.")]
    [InlineData("""{ "file": "two.http" }""", "file", "does not allow localhost:1.")]
    [InlineData("""{ "file": "broken.http" }""", "file", "Line 2:")]
    [InlineData("""{ "file": "shop.http", "target": "http://localhost:1/" }""", "target", "does not allow localhost:1.")]
    [InlineData("""{ "file": "shop.http", "package": "Acme.Shop" }""", "package", "needs no package")]
    [InlineData("""{ "file": "shop.http", "version": "1.0" }""", "version", "has no version")]
    [InlineData("""{ "package": "load.cs" }""", "package", "Choose it under File.")]
    [InlineData("""{ "package": "./shop.http" }""", "package", "Choose it under File.")]
    [InlineData("""{ "package": "other/load-test.cs" }""", "package", "orca run FILE --live")]
    [InlineData("""{ "package": "Acme.http" }""", "package", "orca run FILE --live")]
    [Trait("Duration", "Slow")]
    public async Task Start_UnfitFile_SaysWhyBesideItsField(string form, string field, string words) =>
        Assert.Contains(words, await RejectAsync(JsonNode.Parse(form)!.AsObject(), field), StringComparison.Ordinal);

    [Fact]
    public async Task Check_HttpFile_TakesEnvironmentParametersAndLoad()
    {
        Write("shop.http", "GET {{host}}/{{page}}");
        Write("http-client.env.json", """{ "staging": { "host": "http://127.0.0.1:2" } }""");

        var check = await PostAsync("api/check",
            new { file = "shop.http", environment = "staging", parameters = (string[])["page=a"], load = "7/s" });

        Assert.Empty(check["problems"]!.AsArray());
        Assert.Contains(check["notes"]!.AsArray(), note => (string)note!["text"]! == "http://127.0.0.1:2/");
        Assert.Contains("orca run shop.http --environment staging --rate 7/s --param page=a",
            (string)check["preview"]!, StringComparison.Ordinal);
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        foreach (var name in (string[])["shop.http", "my shop.REST", ".hidden.http", "inner/inner.http", "../outside.http"])
        {
            Write(name, Request);
        }

        Write("two.http", $"{Request}\n###\nGET http://localhost:1/");
        Write("broken.http", $"{Request}\nno header");
        Write("load.cs", "#!/usr/bin/env dotnet\r\n#:sdk Orca.Sdk@3.0.0\r\n");
        Write("Program.cs", "// Orca.Sdk");
        if (OperatingSystem.IsWindows())
        {
            File.SetAttributes(Path.Combine(Folder, ".hidden.http"), FileAttributes.Hidden);
        }
        else
        {
            File.CreateSymbolicLink(Path.Combine(Folder, "linked.http"), "../outside.http");
        }

        builder.AddOrcaDashboard(options => options.TestFolder = Folder)
            .Services.Configure<OrcaOptions>(options => options.AllowedPackages.Add("Orca.Http"));
        return base.Build(builder);
    }

    private void Write(string name, string text)
    {
        var path = Path.GetFullPath(name, Folder);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private async Task<IEnumerable<string>> ListAsync() =>
        (await PostAsync("api/check", new { }))["choices"]!["file"]!.AsArray().Select(name => (string)name!);

    private async Task<string> RejectAsync(JsonObject form, string field)
    {
        var problem = Assert.Single((await PostAsync("api/runs", form, HttpStatusCode.BadRequest))["problems"]!.AsArray())!;
        Assert.Equal(field, (string?)problem["field"]);
        return (string)problem["text"]!;
    }
}
