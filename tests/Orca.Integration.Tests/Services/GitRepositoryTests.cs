using Orca.Hosting.Services;
using Orca.TestKit;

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
    public async Task CheckOutAsync_IncompleteClone_HasTheFiles(string option)
    {
        await _repository.CommitAsync("file", "first");
        var commit = await _repository.CommitAsync("file", "second");
        await _repository.CommitAsync("file", "third");
        await _repository.GitAsync("config", "uploadpack.allowFilter", "true");
        var clone = await CloneAsync(option);
        await clone.GitAsync("switch", "--detach");
        await clone.GitAsync("branch", "--delete", "main");

        Assert.Null(await new GitRepository(clone.Root, "").CheckOutAsync(commit, _folder.At("baseline"), Ct));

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

        Assert.Null(await _git.CheckOutAsync(commit, baseline.Root, Ct));

        Assert.Equal("old", await File.ReadAllTextAsync(_folder.At("baseline", "the lib", "file"), Ct));
        Assert.Equal("v1.2", await baseline.GitAsync("describe", "--tags", "--dirty"));
        Assert.Equal(before, _repository.Snapshot());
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
        await clone.GitAsync("clone", option, $"file://{_repository.Root}", ".");
        return clone;
    }
}
