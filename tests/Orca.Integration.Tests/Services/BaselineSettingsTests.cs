using Orca.Hosting;
using Orca.Hosting.Services;
using Orca.TestKit;

namespace Orca.Tests.Services;

public sealed class BaselineSettingsTests : IDisposable
{
    private static readonly string[] Names =
    [
        ".env", ".env.local", "deploy/local/db.env", "compose.override.yaml", "src/appsettings.Development.json", "src/shop.settings.json",
        "grüße und/appsettings.json", "migrator/Properties/launchSettings.json",
    ];

    private readonly TempFolder _folder = new();
    private TestRepository _repository;

    public BaselineSettingsTests() => _repository = new(_folder, "shop");

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private GitRepository Git => new(_repository.Root, "src/");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task ChooseAsync_AnyUncommittedEdit_StopsOrReachesTheBaseline() => Seeds.EachAsync(1, 56, async seed =>
    {
        string[] edits = ["changed", "staged", "--skip-worktree", "--assume-unchanged", "deleted", "untracked", "ignored"];
        var (name, edit) = (Names[seed % Names.Length], edits[seed % edits.Length]);
        _repository = new(_folder, $"{seed}");
        var old = edit is "untracked" or "ignored" ? null : "team";
        _repository.Write(old is null ? "other" : name, "team");
        await CommitAsync();
        await EditAsync(name, edit);
        var before = _repository.Snapshot();

        var undecided = await ChooseAsync(null);

        Assert.Equal(edit == "ignored" ? 0 : 1, undecided.Problems.Length);
        Assert.All(undecided.Problems, problem => Assert.Contains($"settings in {name}, so", problem.What));
        Assert.Equal(edit == "deleted" ? null : "private", await ReadInBaselineAsync(SettingsChoice.Copy, name));
        Assert.Equal(edit == "ignored" ? "private" : old, await ReadInBaselineAsync(SettingsChoice.Keep, name));
        Assert.Equal(before, _repository.Snapshot());
    });

    [Fact]
    public async Task ChooseAsync_NoEditOfSettings_HasNothingToSay()
    {
        _repository.Write("appsettings.json", "committed with\r\nthese line ends\r\n");
        _repository.Write("sparse/appsettings.json", "");
        _repository.Write(".env", "converted\n");
        await CommitAsync();
        await _repository.GitAsync("sparse-checkout", "set", "src");
        await _repository.GitAsync("config", "core.autocrlf", "true");
        string[] others = [".env", ".env.example", "src/bin/Release/appsettings.json", ".vscode/settings.json", "http-client.env.json"];
        Array.ForEach(others, name => _repository.Write(name, "converted\r\n"));

        Assert.Null(Workshop.Good(await ChooseAsync(null)).Note);
    }

    [Fact]
    public async Task ChooseAsync_ChangeOnTheBranch_IsNamedOrCopied()
    {
        await CommitAsync();
        await _repository.GitAsync("switch", "--create", "feature");
        await _repository.CommitAsync(".env", "private");

        Assert.Equal("The sides differ in .env.", Workshop.Good(await ChooseAsync(null)).Note);
        Assert.Equal("private", await ReadInBaselineAsync(SettingsChoice.Copy, ".env"));
    }

    [Fact]
    public async Task ChooseAsync_EditsBehindALinkAndInASubmodule_AreFound()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");
        var library = new TestRepository(_folder, "library");
        await library.CommitAsync(".env", "team");
        await _repository.CommitAsync("shared.txt", "team");
        await _repository.GitAsync("submodule", "add", library.Root, "lib");
        File.CreateSymbolicLink(_folder.At("shop", ".env"), "shared.txt");
        await CommitAsync();
        _repository.Write("shared.txt", "private");
        _repository.Write("lib/.env", "private");

        Assert.Contains("settings in lib/.env, shared.txt, so", Assert.Single((await ChooseAsync(null)).Problems).What);
        Assert.Equal("private", await ReadInBaselineAsync(SettingsChoice.Copy, ".env"));
        Assert.Equal("private", await ReadInBaselineAsync(SettingsChoice.Copy, "lib/.env"));
    }

    [Fact]
    public async Task ChooseAsync_NewUserSecrets_CopiesOnlyTheirId()
    {
        const string Secrets = "<PropertyGroup><UserSecretsId>private</UserSecretsId></PropertyGroup>";
        await CommitAsync();
        _repository.Write("src/Shop.csproj", $"<Project><ItemGroup />{Secrets}</Project>");

        Assert.Contains("settings in src/Shop.csproj", Assert.Single((await ChooseAsync(null)).Problems).What);
        Assert.Equal($"<Project>{Secrets}</Project>", await ReadInBaselineAsync(SettingsChoice.Copy, "src/Shop.csproj"));
    }

    [Theory]
    [InlineData("untracked")]
    [InlineData("ignored")]
    public async Task CheckFolderAsync_FileThatItLacks_StopsUntilItIsCopiedOrKept(string edit)
    {
        await CommitAsync();
        await _repository.GitAsync("worktree", "add", "../other");
        await EditAsync(".env", edit);

        Assert.Contains("settings in .env", (await CheckAsync(null))?.What);
        Assert.Contains("is for a git revision", (await CheckAsync(SettingsChoice.Copy))?.What);
        Assert.Null(await CheckAsync(SettingsChoice.Keep));
        _folder.Write("other/.env", "private");
        Assert.Null(await CheckAsync(null));

        Task<Problem?> CheckAsync(SettingsChoice? choice) => BaselineSettings.CheckFolderAsync(
            _folder.At("shop", "src", "Shop.csproj"), _folder.At("other", "src", "Shop.csproj"), Service(choice), Ct);
    }

    private static ServiceSettings Service(SettingsChoice? choice) => new("src") { Prepare = "reset", BaselineSettings = choice };

    private Task<string> CommitAsync() => _repository.CommitAsync("src/Shop.csproj", "<Project></Project>");

    private async Task EditAsync(string name, string edit)
    {
        _repository.Write(name, "private");
        _repository.Write(".git/info/exclude", edit == "ignored" ? name : "");
        if (edit is "staged" or "deleted")
        {
            await _repository.GitAsync(edit == "staged" ? "add" : "rm", "--force", name);
        }
        else if (edit[0] == '-')
        {
            await _repository.GitAsync("update-index", edit, name);
        }
    }

    private Task<Outcome<BaselineSettings>> ChooseAsync(SettingsChoice? choice) =>
        BaselineSettings.ChooseAsync(Git, "main", new(Path.Combine(_repository.Root, "src", "Shop.csproj")), Service(choice), Ct);

    private async Task<string?> ReadInBaselineAsync(SettingsChoice choice, string name)
    {
        var checkout = _folder.At(Path.GetRandomFileName());
        await _repository.GitAsync("clone", "--recurse-submodules", "--branch", "main", ".", checkout);
        Workshop.Good(await ChooseAsync(choice)).CopyTo(checkout);
        var file = Path.Combine(checkout, name);
        return File.Exists(file) ? await File.ReadAllTextAsync(file, Ct) : null;
    }
}
