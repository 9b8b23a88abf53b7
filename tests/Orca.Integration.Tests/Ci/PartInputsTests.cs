using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Ci;

/// <summary>Edits files in a copy of this repository, and checks which parts of <c>.ci/run</c> lose their pass.</summary>
public sealed class PartInputsTests : IDisposable
{
    private const string Usual = "lint pack samples site tests integration";

    // A part's hash is that of these files, so it becomes stale if git finds an edit among them.
    private const string Script = """
        git ls-files -z | xargs -0 cp --parents --target-directory "$0" && cd "$0" && git init --quiet && git add --force . &&
          git -c user.name=a -c user.email=a@b commit --quiet --message a || exit
        source .ci/lib.sh && root="$PWD" && source .ci/passes.sh
        list_named 'Covers|Reads' tests/long/*/run | xargs git ls-files --error-unmatch -- >/dev/null || exit
        for file; do echo >>"$file"; done
        for part in $(.ci/run --list); do
          for list in list_own list_rest; do "$list" "$part" | xargs --no-run-if-empty git diff --name-only --; done |
            sort -u | sed "s/$/ $part/"
        done
        """;

    private readonly TempFolder _folder = new();

    public PartInputsTests() =>
        Assert.SkipUnless(Environment.GetEnvironmentVariable("CI") == "true", "Only .ci/run prepares the machine for .ci/run.");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Edit_OfOneFileInEachProject_MakesTheUsualPartsStaleAndAFewOthers()
    {
        var listed = await OrcaProcess.RunCommandAsync(["git", "ls-files", "src/*.csproj", "tests/Orca.*.csproj"], Repository.PathOf("."));
        var projects = listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        var stale = await EditAsync(projects);

        Assert.InRange(projects.Length, 25, 100);
        Assert.All(projects, project => Assert.StartsWith(Usual, string.Join(' ', stale[project])));
        Assert.All(projects, project => Assert.InRange(stale[project].Count(), project.StartsWith("src/") ? 7 : 6, 15));
    }

    [Fact]
    public async Task Edit_OfKnownFiles_MakesThePartsStaleThatCoverThem()
    {
        Dictionary<string, string> expected = new()
        {
            ["src/Orca.Diagnostics/Heaps/HeapWeight.cs"] = " leaks",
            ["src/Orca.Runtime/Analysis/Leaks/LeakSearch.cs"] = " leaks",
            ["src/Orca.Runtime/Execution/Logins/Token.cs"] = " dotnet-11 real-apps tokens",
            ["src/Orca.Runtime/Results/Counts/CountJudge.cs"] = " work",
            ["src/Orca.Runtime/Runs/Leading/Leader.cs"] = " doors laws verdicts",
            ["src/Orca.Tool/Program.cs"] = " doors laws verdicts",
            ["src/Orca.Dashboard/HomeEndpoints.cs"] = " doors dotnet-11 end-to-end examples team",
            ["tests/Orca.Runtime.Tests/Simulation/SimulationTests.cs"] = " laws",
            ["tests/Orca.Tool.Tests/Architecture/ArchitectureTests.cs"] = "",
        };

        var stale = await EditAsync([.. expected.Keys]);

        Assert.All(expected, file => Assert.Equal(Usual + file.Value, string.Join(' ', stale[file.Key])));
    }

    private async Task<ILookup<string, string>> EditAsync(string[] files)
    {
        var ended = await OrcaProcess.RunCommandAsync(["bash", "-c", Script, _folder.Path, .. files], Repository.PathOf("."));
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '))
            .ToLookup(words => words[0], words => words[1]);
    }
}
