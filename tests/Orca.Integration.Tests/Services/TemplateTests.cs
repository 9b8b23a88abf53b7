using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Services;

/// <summary>Starts the SDK's templates as they come.</summary>
[Trait("Duration", "Long")]
public sealed class TemplateTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("webapi", "/weatherforecast /openapi/v1.json")]
    [InlineData("mvc --auth Individual", "/ /css/site.css /Shop.styles.css /Identity/Account/Login /Identity/css/site.css")]
    [InlineData("blazor", "/ /counter /app.css /Shop.styles.css /_framework/blazor.web.js")]
    public async Task Run_Template_ServesItsPagesAndStaticFiles(string template, string paths)
    {
        var created = await OrcaProcess.RunProgramAsync("new", _folder.Path, [.. template.Split(' '), "--output", "Shop", "--no-restore"]);
        Assert.True(created.ExitCode == 0, $"{created}");
        _folder.Write("shop.http", string.Join("\n###\n", paths.Split(' ').Select(path => $"GET https://localhost:1{path}")));

        var run = await OrcaProcess.RunAsync(_folder.Path, "run", "shop.http", "--service", "Shop", "--once");

        Assert.True(run.ExitCode == ExitCode.Passed, $"{run}");
        Assert.All(paths.Split(' '), path => Assert.Contains($"{path} → 200", run.Output));
    }
}
