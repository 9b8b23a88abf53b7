using Orca.TestKit;

namespace Orca.Tests.Tool;

[Trait("Duration", "Slow")]
public sealed class EnvironmentsTests
{
    [Theory]
    [InlineData("-e staging -e smoke", "orca.staging.json, orca.smoke.json", "smoke")]
    [InlineData("-e smoke,staging", "orca.smoke.json, orca.staging.json", "staging")]
    public async Task Run_PackageWithTwoEnvironments_AppliesBothInOrder(string options, string files, string word)
    {
        using var shop = new Workshop();
        await using var target = await RecordingTarget.StartAsync();
        shop.Add(TestPackage.WithTest("Acme.Shop", body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
                await user.Http.GetAsync(user.Context.Parameters["word"], ct);
            """)
            .File("orca.json", """{ "scenarios": { "sample": { "load": [ { "iterations": 9, "users": 1, "for": "9m" } ] } } }""")
            .File("orca.staging.json", $$"""{ "target": "{{target.Url}}", "parameters": { "word": "staging" } }""")
            .File("orca.smoke.json", """
                { "parameters": { "word": "smoke" }, "scenarios": { "sample": { "load": { "[0]": { "iterations": 2 } } } } }
                """));

        var ended = await OrcaHere.RunAsync(shop.Folder, $"run Acme.Shop --feed feed --cache cache {options}".Split(' '));

        Assert.Equal([$"GET /{word}|||", $"GET /{word}|||"], target.Requests);
        Assert.StartsWith($"Using {files}. The target is {target.Url}/\n", ended.Error);
    }

    [Theory]
    [InlineData("GET /staging/smoke/shared|||", "-e", "staging", "-e", "SMOKE")]
    [InlineData("GET /shared/comma/shared|||", "-e", "eu, west")]
    public async Task Run_HttpFile_TakesEachVariableFromTheLastEnvironmentThatHasIt(string request, params string[] options)
    {
        using var folder = new TempFolder();
        await using var target = await RecordingTarget.StartAsync();
        folder.Write("a.http", $"GET {target.Url}" + "/{{a}}/{{b}}/{{c}}");
        folder.Write("http-client.env.json", """
            { "smoke": { "b": "smoke" }, "staging": { "a": "staging", "b": "staging" }, "eu, west": { "b": "comma" },
              "$shared": { "a": "shared", "c": "shared" } }
            """);

        await OrcaHere.RunAsync(folder.Path, ["run", "a.http", "--once", .. options]);

        Assert.Equal([request], target.Requests);
    }

    [Fact]
    public async Task Run_ParameterReplacesAPrivateVariable_IsMasked()
    {
        using var folder = new TempFolder();
        await using var target = await RecordingTarget.StartAsync();
        folder.Write("a.http", $"GET {target.Url}" + "/fail?z={{pin}}");
        folder.Write("http-client.private.env.json", """{ "ci": { "pin": "Own-4711" } }""");

        var ended = await OrcaHere.RunAsync(folder.Path, "run", "a.http", "--once", "-e", "ci", "-p", "pin=Other-4711");

        Assert.Equal(["GET /fail?z=Other-4711|||"], target.Requests);
        Assert.Contains("z=***", ended.Output);
        Assert.DoesNotContain("Other-4711", ended.Output + ended.Error);
    }
}
