using Orca.Hosting.Services;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Services;

public sealed class GitRepositoryTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly TestRepository _repository;
    private readonly GitRepository _git;

    public GitRepositoryTests()
    {
        _repository = new(_folder, "a $(b) & c");
        _git = new(_repository.Root, "");
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ResolveAsync_EachKindOfRevision_IsItsCommitOrTheMergeBase()
    {
        var fork = await _repository.CommitAsync("fork", "");
        var later = await _repository.CommitAsync("later", "");
        await _repository.GitAsync("tag", "--annotate", "--message", "One", "v1");
        await _repository.GitAsync("branch", "a;$(b)&'c'");
        await _repository.GitAsync("update-ref", "refs/remotes/origin/release", later);
        await _repository.GitAsync("switch", "--create", "feature", fork);
        var head = await _repository.CommitAsync("head", "");
        var expected = new Dictionary<string, string?>
        {
            ["main"] = fork,
            ["release"] = fork,
            ["origin/release"] = fork,
            ["a;$(b)&'c'"] = fork,
            ["HEAD^1"] = fork,
            ["HEAD"] = head,
            ["v1"] = later,
            [later[..10]] = later,
            [":/Write later"] = later,
            ["mian"] = null,
            ["main feature"] = null,
            ["main..feature"] = null,
            ["HEAD:head"] = null,
            ["--all"] = null,
            [new('1', 40)] = null,
            [""] = null,
        };

        foreach (var (revision, commit) in expected)
        {
            (await _git.ResolveAsync(revision, Ct)).TryGet(out var found, out var problems);
            Assert.Equal($"{revision} {commit}", $"{revision} {found?.Id}");
            Assert.All(problems, problem => Assert.Contains("is neither a URL, a folder, nor a revision", problem.What));
        }
    }

    [Fact]
    public async Task ResolveAsync_ShallowClone_NamesACommandThatFixesIt()
    {
        var fork = await _repository.CommitAsync("fork", "");
        await _repository.GitAsync("switch", "--create", "feature");
        await _repository.CommitAsync("head", "");
        var clone = await CloneAsync("--depth=1");
        var git = new GitRepository(clone.Root, "");

        var problem = Assert.Single((await git.ResolveAsync("main", Ct)).Problems);
        await clone.GitAsync(problem.Advice!.Split('\'')[1].Replace("\"", "").Split(' ')[1..]);

        Assert.Contains("shallow clone", problem.What);
        Assert.Equal(fork, Workshop.Good(await git.ResolveAsync("main", Ct)).Id);
    }

    [Theory]
    [InlineData("--depth=2")]
    [InlineData("--filter=blob:none")]
    [InlineData("--filter=tree:0")]
    [InlineData("--filter=blob:none --depth=3")]
    [InlineData("--filter=blob:none --depth=2 --sparse")]
    public async Task CheckOutAsync_IncompleteClone_HasTheFiles(string option)
    {
        _repository.Write("docs/unused", "large");
        await _repository.CommitAsync("file", "first");
        var commit = await _repository.CommitAsync("file", "second");
        await _repository.CommitAsync("file", "third");
        await _repository.GitAsync("config", "uploadpack.allowFilter", "true");
        var clone = await CloneAsync(option);
        await clone.GitAsync("switch", "--detach");
        await clone.GitAsync("branch", "--delete", "main");

        Assert.Null(await new GitClone(new(clone.Root, ""), _folder.At("baseline")).CheckOutAsync(commit, Ct));

        Assert.Equal("second", await File.ReadAllTextAsync(_folder.At("baseline", "file"), Ct));
    }

    [Fact]
    public async Task CheckOutAsync_SubmoduleAndTag_AreThoseOfTheCommit()
    {
        var library = new TestRepository(_folder, "library");
        await library.CommitAsync("file", "old");
        await _repository.CommitAsync("first", "");
        await _repository.GitAsync("submodule", "add", library.Root, "the lib");
        var commit = await _repository.CommitAsync("second", "");
        await _repository.GitAsync("tag", "v1.2");
        await library.CommitAsync("file", "new");
        await _repository.GitAsync("submodule", "update", "--remote");
        await _repository.CommitAsync("third", "");
        var before = _repository.Snapshot();
        var baseline = new TestRepository(_folder, "baseline");

        Assert.Null(await new GitClone(_git, baseline.Root).CheckOutAsync(commit, Ct));

        Assert.Equal("old", await File.ReadAllTextAsync(_folder.At("baseline", "the lib", "file"), Ct));
        Assert.Equal("v1.2", await baseline.GitAsync("describe", "--tags", "--dirty"));
        Assert.Equal(before, _repository.Snapshot());
    }

    [Fact]
    public async Task ResolveAsync_LocalBranchBehindOrAheadOfItsRemote_IsWhereHeadBranchedOff()
    {
        await _repository.CommitAsync("first", "");
        var clone = await CloneAsync("--quiet");
        var git = new GitRepository(clone.Root, "");
        var colleague = await _repository.CommitAsync("colleague", "");
        await clone.GitAsync("fetch");
        await clone.GitAsync("switch", "--create", "feature", "origin/main");
        var unpushed = await clone.CommitAsync("unpushed", "");
        await clone.CommitAsync("README.md", "");

        Assert.Equal(new(colleague, "the merge base with the remote's main"), Workshop.Good(await git.ResolveAsync("main", Ct)));
        await clone.GitAsync("branch", "--force", "main", unpushed);
        Assert.Equal(unpushed, Workshop.Good(await git.ResolveAsync("main", Ct)).Id);
    }

    [Fact]
    public async Task ResolveAsync_TagHasTheNameOfABranch_SaysWhichItIs()
    {
        var tagged = await _repository.CommitAsync("first", "");
        await _repository.GitAsync("tag", "main");
        var latest = await _repository.CommitAsync("second", "");
        var git = new GitRepository(_repository.Root, "");

        Assert.Equal(new(tagged, "the tag main, not the branch heads/main"), Workshop.Good(await git.ResolveAsync("main", Ct)));
        Assert.Equal(latest, Workshop.Good(await git.ResolveAsync("heads/main", Ct)).Id);
    }

    [Fact]
    public async Task CheckOutAsync_MissingLargeFile_HasTheOthersAndNamesIt()
    {
        Installed.Program("git-lfs");
        await _repository.CommitAsync(".gitattributes", "*.png filter=lfs -text");
        await _repository.CommitAsync("lost.png", "old");
        Directory.Delete(Path.Combine(_repository.Root, ".git", "lfs", "objects"), recursive: true);
        _repository.Write("lost.png", "newer");
        _repository.Write("kept.png", "kept");
        await _repository.GitAsync("add", "kept.png");
        await _repository.GitAsync("commit", "--message", "Add a picture");
        var before = _repository.Snapshot();
        var clone = new GitClone(_git, _folder.At("baseline"));

        Assert.Null(await clone.CheckOutAsync(await _repository.GitAsync("rev-parse", "HEAD"), Ct));

        Assert.Equal("kept", await File.ReadAllTextAsync(_folder.At("baseline", "kept.png"), Ct));
        Assert.Contains("lacks lost.png from Git LFS", await clone.NameMissingFilesAsync("main", Ct));
        Assert.Equal(before, _repository.Snapshot());
    }

    [Theory]
    [InlineData("Program.cs", "Program.cs||")]
    [InlineData("page.liquid", "page.liquid||")]
    [InlineData("src/New.cs", "src/New.cs||")]
    [InlineData("appsettings.json", "|appsettings.json|")]
    [InlineData("data/shop.db", "||data/shop.db")]
    [InlineData("bin/Release/shop.db", "||")]
    [InlineData("README.md", "||")]
    [InlineData("load.cs", "||")]
    [InlineData("orca-reports/run/report.json", "||")]
    public async Task CompareAsync_OneEditedFile_IsCodeSettingsOrData(string file, string expected)
    {
        string[] names = ["Program.cs", "page.liquid", "appsettings.json", "README.md", "load.cs"];
        var paths = Array.ConvertAll(names, name => _repository.Write(name, "old"));
        var commit = await _repository.CommitAsync(".gitignore", "data/");
        Array.ForEach(paths, path => File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(1)));
        _repository.Write(file, "new");

        var (code, settings, databases) = (await TreeReader.CompareAsync(_git, commit, service: null, test: paths[^1], Ct))!;

        Assert.Equal(expected, $"{string.Concat(code)}|{string.Concat(settings)}|{string.Concat(databases)}");
    }

    [Fact]
    public async Task ListChangesAsync_RandomEdits_AreTheEditedLines()
    {
        string[] lines = [.. Enumerable.Range(1, 30).Select(number => $"++ b/line{number};")];
        string[] names = ["plain.cs", "with space.cs", "sub/grüße.cs"];
        Array.ForEach(names, name => _repository.Write(name, string.Join('\n', lines)));
        var commit = await _repository.CommitAsync("other", "");

        await Seeds.EachAsync(1, 20, async seed =>
        {
            var random = new Random(seed);
            var edited = lines.SelectMany<string, string>((line, i) => (i == 7 ? 0 : random.Next(12)) switch
            {
                0 => [$"edit{i};"],
                1 => [line, $"edit{i};"],
                2 => [$"    {line}"],
                _ => [line],
            }).ToList();
            var name = Fuzz.OneOf(random, names);
            var path = _repository.Write(name, string.Join(Fuzz.OneOf(random, "\n", "\r\n"), edited));

            var changed = Assert.Single(await _git.ListChangesAsync(commit, Ct));

            Assert.Equal(path, Path.GetFullPath(changed.Path));
            Assert.Equal(Enumerable.Range(1, edited.Count).Where(number => edited[number - 1][0] == 'e'), changed.Lines!);
            _repository.Write(name, string.Join('\n', lines));
        });
    }

    private async Task<TestRepository> CloneAsync(string option)
    {
        var clone = new TestRepository(_folder, "clone");
        await clone.GitAsync(["clone", .. option.Split(' '), $"file://{_repository.Root}", "."]);
        return clone;
    }
}
