using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Ci;

/// <summary>Runs the scripts of <c>.ci</c> in a small repository, whose long parts write their names to a file.</summary>
public sealed class StalePartsTests : IDisposable
{
    private const string Both = "one two";

    private readonly TempFolder _folder = new();

    public StalePartsTests()
    {
        // It would otherwise install the servers of the real parts.
        Assert.SkipUnless(Environment.GetEnvironmentVariable("CI") == "true", "Only .ci/run prepares the machine for .ci/run.");
        Directory.CreateDirectory(_folder.At(".ci"));
        foreach (var script in Directory.GetFiles(Repository.PathOf(".ci")))
        {
            File.Copy(script, _folder.At(".ci", Path.GetFileName(script)));
        }

        _folder.Write(".gitignore", "artifacts/");
        _folder.Write("src/code", "first");
        _folder.Write("docs/page", "first");
        _folder.Write("src/two/code", "first");
        WritePart("one", "# Reads: docs/page\n# Covers: src/*One* src/both");
        WritePart("two", "# Covers: src/two src/both");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("src/code", Both)]
    [InlineData("a new folder/file", Both)]
    [InlineData("docs/page", "one")]
    [InlineData("tests/long/two/data", "two")]
    [InlineData("docs/other", "")]
    [InlineData("src/two/code", "two")]
    [InlineData("src/two/new", "two")]
    [InlineData("src/twofold", Both)]
    [InlineData("src/deep/OneMore", "one")]
    [InlineData("src/both", Both)]
    public async Task Stale_FileHasChanged_RunsOnlyThePartsThatReadIt(string file, string parts)
    {
        await CommitAsync();
        Assert.Equal((0, Both), await RunAsync($".ci/run --stale 10 {Both}"));
        _folder.Write(file, "second");
        await CommitAsync();

        Assert.Equal((0, parts), await RunAsync($".ci/run --stale 10 {Both}"));
    }

    [Theory]
    [InlineData("src/Orca.Diagnostics/Heaps/HeapWeight.cs", "leaks")]
    [InlineData("src/Orca.Runtime/Analysis/Leaks/LeakSearch.cs", "leaks")]
    [InlineData("src/Orca.Runtime/Execution/Logins/Token.cs", "real-apps tokens")]
    [InlineData("src/Orca.Runtime/Results/Counts/CountJudge.cs", "work")]
    [InlineData("src/Orca.Runtime/Runs/Leader.cs", "all")]
    public async Task Inputs_OfThisRepository_HaveAFileOnlyForThePartsThatCoverIt(string file, string parts)
    {
        const string Script = """
            root="$PWD" && source .ci/passes.sh
            list_common | xargs git ls-files -- | grep -qxF "$0" && echo all
            for part in $(ls tests/long); do list_own "$part" | xargs git ls-files -- | grep -qxF "$0" && echo "$part"; done
            list_named Covers tests/long/*/run | xargs git ls-files --error-unmatch -- >/dev/null
            """;

        var ended = await OrcaProcess.RunCommandAsync(["bash", "-c", Script, file], Repository.PathOf("."));

        Assert.Equal((0, parts), (ended.ExitCode, ended.Output.Trim().Replace('\n', ' ')));
    }

    [Fact]
    public async Task Run_PartHasAPass_RunsItAndAFailureEndsThePass()
    {
        WritePart("one", "[ ! -e artifacts/broken ]");
        await CommitAsync();
        Assert.Equal((0, Both), await RunAsync($".ci/run --long {Both}"));
        Assert.Equal((0, Both), await RunAsync($".ci/run {Both}"));
        _folder.Write("artifacts/broken", "");

        Assert.Equal((1, Both), await RunAsync($".ci/run --long {Both}"));
        Assert.Equal((1, "one"), await RunAsync($".ci/run --stale 10 {Both}"));
        Assert.StartsWith("failed", File.ReadAllText(_folder.At("artifacts", "results", "one", "parts.txt")));
    }

    [Theory]
    [InlineData(".ci/run one")]
    [InlineData("ORCA_SEED=1 .ci/run --long one")]
    [InlineData("dotnet() { false; }; export -f dotnet; .ci/run --long one && ! grep -v -e - tests/long/passes.tsv")]
    [InlineData("echo second >src/code && .ci/run --long one && git checkout src")]
    public async Task Run_NotTheWholePartOfTheLastCommit_LeavesItStale(string command)
    {
        await CommitAsync();

        Assert.Equal((0, "one"), await RunAsync(command));
        Assert.Equal((3, ""), await RunAsync(".ci/run --stale 0 one"));
    }

    [Fact]
    public async Task Stale_PartTookLongerThanTheTimeLeft_RunsTheOthers()
    {
        _folder.Write("tests/long/passes.tsv", "one\t-\t6000\n");
        await CommitAsync();

        Assert.Equal((3, "two"), await RunAsync($".ci/run --stale 10 {Both}"));
    }

    [Fact]
    public async Task Long_AfterTheUnitTests_GoesOnToTheOtherParts()
    {
        foreach (var script in (string[])["build", "precompile", "lint"])
        {
            _folder.Write($".ci/{script}", "#!/bin/sh\n");
        }

        File.AppendAllText(_folder.At(".ci", "lib.sh"), "count_tests() { echo tests >>artifacts/ran; }\n");
        await CommitAsync();

        Assert.Equal((0, "one tests"), await RunAsync(".ci/run --long lint tests one"));
    }

    [Fact]
    public async Task Stale_RecordHasAConflict_RepairsIt()
    {
        var record = _folder.Write("tests/long/passes.tsv", "<<<<<<< HEAD\none\ta\t1\n=======\none\tb\t2\n>>>>>>> other\n");
        await CommitAsync();

        Assert.Equal((0, Both), await RunAsync($".ci/run --stale 10 {Both}"));
        Assert.Equal(["one", "two"], File.ReadLines(record).Select(line => line.Split('\t')[0]));
    }

    [Theory]
    [InlineData("PackageTests", "Run_OutOnMissingDrive_IsBadInput", 0)]
    [InlineData("PackageTests", "Run_OutOnMissingDrive", 1)]
    [InlineData("OtherTests", "Run_OutOnMissingDrive_IsBadInput", 1)]
    public async Task Run_TestIsSkipped_FailsUnlessTheListNamesIt(string type, string method, int exitCode)
    {
        _folder.Write("report.ctrf", $$"""
            { "results": { "tests": [
              { "name": "a test", "status": "skipped", "duration": 1500, "extra": { "type": "Acme.{{type}}", "method": "{{method}}" } }
            ] } }
            """);
        WritePart("one", "source .ci/lib.sh && record_tests report.ctrf");
        await CommitAsync();

        Assert.Equal((exitCode, "one"), await RunAsync(".ci/run one"));
        Assert.Equal(["skipped\t1.5\ta test"], File.ReadLines(_folder.At("artifacts", "results", "one.tsv")));
    }

    private void WritePart(string name, string line) =>
        _folder.Write($"tests/long/{name}/run", $"#!/usr/bin/env bash\necho {name} >>artifacts/ran\n{line}\n");

    private async Task CommitAsync() => Assert.Equal(
        (0, ""),
        await RunAsync("chmod +x tests/long/*/run && git init && git add . && git -c user.name=a -c user.email=a@b commit --message a"));

    private async Task<(int ExitCode, string Parts)> RunAsync(string command)
    {
        var log = _folder.Write("artifacts/ran", "");
        var ended = await OrcaProcess.RunCommandAsync(
            ["bash", "-c", command], _folder.Path, ("ORCA_SEED", ""), ("ORCA_PACKAGES", ""), ("ORCA_RESULTS", ""));
        TestContext.Current.TestOutputHelper!.WriteLine(ended.ToString());
        return (ended.ExitCode, string.Join(' ', File.ReadLines(log).Order(StringComparer.Ordinal)));
    }
}
