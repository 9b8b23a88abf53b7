using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;
using Orca.Hosting;
using Orca.Hosting.Services;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Services;

public sealed class BaselineSettingsTests : IDisposable
{
    private const string TeamDatabase = """{ "ConnectionStrings": { "Shop": "team" } }""";

    private static readonly string[] Names =
    [
        ".env", ".env.local", "deploy/local/db.env", "compose.override.yaml", "src/appsettings.Development.json", "src/shop.settings.json",
        "grüße und/appsettings.json", "migrator/Properties/launchSettings.json",
    ];

    private readonly TempFolder _folder = new();
    private TestRepository _repository;
    private string? _checkout;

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
        Assert.Equal(edit == "deleted" ? null : "private", await ReadInBaselineAsync(SettingsChoice.Uncommitted, name));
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

        Assert.Equal("The builds differ in .env.", Workshop.Good(await ChooseAsync(null)).Note);
        Assert.Equal("private", await ReadInBaselineAsync(SettingsChoice.Copy, ".env"));
        Assert.Null(await ReadInBaselineAsync(SettingsChoice.Uncommitted, ".env"));
    }

    [Fact]
    public async Task ChooseAsync_CopyOfACommittedChange_Warns()
    {
        await BranchAsync("appsettings.json", """{ "PageSize": 20 }""", """{ "PageSize": 2000 }""");
        _repository.Write(".env", "of the build");

        Assert.Matches("^Both builds used your appsettings.json, so.* uncommitted'", await WarnAsync(SettingsChoice.Copy));
        Assert.Null(await WarnAsync(SettingsChoice.Uncommitted));
        _repository.Write("appsettings.json", """{ "PageSize": 2000, "Build": 7 }""");
        Assert.Matches("^Both builds used your appsettings.json, so.*--service-env", await WarnAsync(SettingsChoice.Uncommitted));

        async Task<string?> WarnAsync(SettingsChoice choice) => Workshop.Good(await ChooseAsync(choice)).Warning;
    }

    [Theory]
    [InlineData("src/appsettings.json", """{ "ConnectionStrings": { "Shop": "DB" }, /* why */ }""", "ConnectionStrings__Shop")]
    [InlineData("src/appsettings.json", "\uFEFF{ \"Stores\": [{ \"Url\": \"mongodb://db/DB\" }] }", "stores:0:url")]
    [InlineData("src/launchSettings.json", """{ "profiles": { "a": { "environmentVariables": { "A__B": "Database=DB" } } } }""", "A__B")]
    [InlineData(".env", "A=1\r\nexport DATABASE_URL='postgres://db/DB'\r\n", "DATABASE_URL")]
    [InlineData("compose.yaml", "environment:\n  - ConnectionStrings__Shop=Host=db;Database=DB", "ConnectionStrings__Shop")]
    [InlineData("appsettings.yml", "ConnectionStrings:\n  Shop: Data Source=DB.db", "ConnectionStrings__Shop")]
    [InlineData("appsettings.ini", "[Data]\nSize=1\n[ConnectionStrings]\nShop=DB", "ConnectionStrings__Shop")]
    [InlineData("appsettings.json", """{ "ConnectionString": "DB" }""", "ConnectionString")]
    [InlineData("appsettings.json", """{ "Store": { "File": "DB.sqlite" } }""", "Store__File")]
    [InlineData(".env", "PGHOST=localhost\nPGDATABASE=DB", "PGDATABASE")]
    [InlineData(".env", "STAGE=DB\rNAME=shop_$STAGE\rDATABASE_PATH=/data/${NAME}.db", "STAGE")]
    [InlineData("appsettings.json", """{ "Cache": "DB:6379,defaultDatabase=5" }""", "Cache")]
    [InlineData("app.config", """<connectionStrings><add name="Shop" connectionString="Server=DB" /></connectionStrings>""", "Shop")]
    public async Task ChooseAsync_CommittedConnectionString_StopsACommandUnlessItIsReplaced(string name, string text, string variable)
    {
        await BranchAsync(name, text.Replace("DB", "team"), text.Replace("DB", "test"));
        await _repository.GitAsync("worktree", "add", "../other", "main");
        ServiceSettings[] risky =
        [
            Service(null), new("src") { Seed = "fill" }, Service(null) with { Variables = Service(null).Variables.Add("Other", "a") },
            Service(null) with { Variables = Service(null).Variables.Add($"Redis__{variable}", "a") },
        ];
        ServiceSettings[] safe =
            [new("src"), Service(SettingsChoice.Keep), Service(null) with { Variables = Service(null).Variables.Add(variable, "a") }];

        foreach (var service in risky)
        {
            Assert.Matches($"another value for .* in {name}, so", Assert.Single((await ChooseForAsync(service)).Problems).What);
            Assert.Matches($"another value for .* in {name}, so", (await CheckFolderAsync(service))?.What);
        }

        foreach (var service in safe)
        {
            Assert.Empty((await ChooseForAsync(service)).Problems);
            Assert.Null(await CheckFolderAsync(service));
        }

        Assert.DoesNotContain("team", Assert.Single((await ChooseAsync(SettingsChoice.Uncommitted)).Problems).What);
        Assert.Empty((await ChooseAsync(SettingsChoice.Copy)).Problems);
        _folder.Write($"other/{name}", text.Replace("DB", "own"));
        Assert.NotNull(await CheckFolderAsync(Service(null)));
        _folder.Write($"other/{name}", text.Replace("DB", "test"));
        Assert.Null(await CheckFolderAsync(Service(null)));
    }

    // The witness is .NET's own order of files: whatever git knows of them, a side that would get another database stops the command.
    [Fact]
    public Task ChooseAsync_FilesInAnyState_NeverLetsTheSidesGetDifferentDatabases() => Seeds.EachAsync(0, 40, async seed =>
    {
        string[] layers = ["src/appsettings.json", "src/appsettings.Development.json", "local/appsettings.json"];
        string?[] databases = [null, "precious", "scratch"];
        var random = new Random(seed);
        _repository = new(_folder, $"{seed}");
        var ignored = layers.Where(_ => random.Next(3) == 0).Select(layer => layer.StartsWith("local") ? "local/" : layer);
        _repository.Write(".gitignore", string.Join('\n', ignored));
        Draw();
        await CommitAsync();
        await _repository.GitAsync("switch", "--create", "feature");
        Draw();
        await _repository.CommitAsync("src/Program.cs", "");

        var isStopped = !(await ChooseAsync(null)).Problems.IsEmpty;

        var (old, now) = (FindDatabase(_checkout!), FindDatabase(_repository.Root));
        Assert.True(isStopped || old is null || old == now, $"{old} and {now}");
        Assert.True(!isStopped || layers.Any(layer => ReadDatabase(_checkout!, layer) != ReadDatabase(_repository.Root, layer)));

        void Draw()
        {
            foreach (var layer in layers.Where(_ => random.Next(3) > 0))
            {
                _repository.Write(layer, random.GetItems(databases, 1)[0] is { } name ? $$"""{ "ConnectionString": "{{name}}" }""" : "{}");
            }
        }

        string? FindDatabase(string root) => layers.Select(layer => ReadDatabase(root, layer)).LastOrDefault(name => name is not null);

        static string? ReadDatabase(string root, string layer) =>
            new ConfigurationBuilder().AddJsonFile(Path.Combine(root, layer), optional: true).Build()["ConnectionString"];
    });

    [Fact]
    public async Task Run_BaselineHasItsDatabaseInAnIgnoredFile_StopsBeforeTheCommand()
    {
        _repository.Write(".gitignore", "appsettings.json");
        _repository.Write("src/appsettings.json", """{ "ConnectionString": "precious.db" }""");
        _repository.Write("shop.http", "GET /");
        await BranchAsync("src/appsettings.Development.json", "{}", """{ "ConnectionString": "scratch.db" }""");
        var arguments = $"run shop.http --service src/Shop.csproj --against main --baseline-cache {_folder.At("cache")}".Split(' ');

        var ended = await OrcaProcess.RunAsync(_repository.Root, [.. arguments, "--prepare", $"echo > {_folder.At("reset")}"]);

        Assert.Contains("another value for ConnectionString in src/appsettings.Development.json", ended.Error);
        Assert.Equal((ExitCode.BadInput, false), (ended.ExitCode, File.Exists(_folder.At("reset"))));
    }

    [Theory]
    [InlineData("src/appsettings.json", """{ "PageSize": 2000, "ConnectionStrings": { "shop": "team" } }""", false)]
    [InlineData("src/appsettings.json", """{ "ConnectionStrings": { "Shop": "team", "Cache": "localhost" } }""", false)]
    [InlineData("compose.yaml", "db:\n  image: postgres:17", false)]
    [InlineData("src/appsettings.Development.json", """{ "Payments": { "SandboxUrl": "https://new.test" } }""", false)]
    [InlineData("src/appsettings.json", "{}", true)]
    [InlineData("src/appsettings.Development.json", """{ "ConnectionStrings": { "Shop": "test" } }""", true)]
    [InlineData(".env", "ConnectionStrings__Shop=test", true)]
    public async Task ChooseAsync_CommittedChange_StopsOnlyIfTheBaselineHasAnotherDatabase(string name, string text, bool stops)
    {
        _repository.Write("compose.yaml", "db:\n  image: postgres:16");
        _repository.Write(".env", "Payments__SandboxUrl=https://old.test");
        await BranchAsync("src/appsettings.json", TeamDatabase, $"{TeamDatabase} ");
        await _repository.CommitAsync(name, text);

        Assert.Equal(stops ? 1 : 0, (await ChooseAsync(null)).Problems.Length);
    }

    [Fact]
    public async Task ChooseAsync_CommittedUserSecretsWithAnotherDatabase_Stops()
    {
        var id = $"orca-test-{Guid.NewGuid()}";
        var file = new FileInfo(PathHelper.GetSecretsPathFromSecretsId(id));
        await BranchAsync("src/appsettings.json", TeamDatabase, $"{TeamDatabase} ");
        await _repository.CommitAsync("src/Shop.csproj", $"<Project><UserSecretsId>{id}</UserSecretsId></Project>");
        Assert.Empty((await ChooseAsync(null)).Problems);
        file.Directory!.Create();
        try
        {
            await File.WriteAllTextAsync(file.FullName, """{ "ConnectionStrings:Shop": "test" }""", Ct);

            Assert.Contains("ConnectionStrings:Shop in the user secrets", Assert.Single((await ChooseAsync(null)).Problems).What);
        }
        finally
        {
            file.Directory.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task ChooseAsync_CommittedConnectionStringBehindALink_Stops()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");
        _repository.Write("src/other", "");
        File.CreateSymbolicLink(_folder.At("shop", "src", ".env"), "../shared.txt");
        await BranchAsync("shared.txt", "DB=Database=team", "DB=Database=test");

        Assert.Contains("DB in src/.env", Assert.Single((await ChooseAsync(null)).Problems).What);
    }

    [Fact]
    public async Task CompareAsync_SeedAloneAndMergedRises_AreKnown()
    {
        const string Line = "requests/'GET /' target.queries <= 2 from 1 at a1b2c3d";
        await BranchAsync("tests/shop.accepted.txt", $"# Why\r\n{Line}\r\n", "target.rows <= 9");
        await _repository.GitAsync("config", "grep.lineNumber", "true");
        var commit = await _repository.GitAsync("rev-parse", "main");

        var difference = (await TreeReader.CompareAsync(Git, commit, new("src") { Seed = "fill" }, test: null, Ct))!;

        Assert.Equal((false, true, commit[..7]), (difference.IsPrepared, difference.IsSeeded, difference.Merged!.Commit));
        Assert.Equal([Line], difference.Merged.Lines);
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

        Task<Problem?> CheckAsync(SettingsChoice? choice) => CheckFolderAsync(Service(choice));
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

    private async Task BranchAsync(string name, string onMain, string onBranch)
    {
        _repository.Write(name, onMain);
        await CommitAsync();
        await _repository.GitAsync("switch", "--create", "feature");
        await _repository.CommitAsync(name, onBranch);
    }

    private Task<Outcome<BaselineSettings>> ChooseAsync(SettingsChoice? choice) => ChooseForAsync(Service(choice));

    private async Task<Outcome<BaselineSettings>> ChooseForAsync(ServiceSettings service)
    {
        var chosen = await BaselineSettings.ChooseAsync(Git, "main", new(SideOf(_repository.Root).Project), service, Ct);
        if (!chosen.TryGet(out var settings, out _))
        {
            return chosen;
        }

        _checkout = _folder.At(Path.GetRandomFileName());
        await _repository.GitAsync("clone", "--recurse-submodules", "--branch", "main", ".", _checkout);
        settings.CopyTo(_checkout);
        return DatabaseGuard.Check(SideOf(_checkout), SideOf(_repository.Root), service) is { } other ? other : chosen;

        static Checkout SideOf(string root) => new(root, Path.Combine(root, "src", "Shop.csproj"));
    }

    private Task<Problem?> CheckFolderAsync(ServiceSettings service) => BaselineSettings.CheckFolderAsync(
        _folder.At("shop", "src", "Shop.csproj"), _folder.At("other", "src", "Shop.csproj"), service, Ct);

    private async Task<string?> ReadInBaselineAsync(SettingsChoice choice, string name)
    {
        Workshop.Good(await ChooseAsync(choice));
        var file = Path.Combine(_checkout!, name);
        return File.Exists(file) ? await File.ReadAllTextAsync(file, Ct) : null;
    }
}
