using System.Text.Json;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

/// <summary>Each mistake ends with exit code 2, one clear message on standard error, nothing on standard output, and nothing left behind.</summary>
public sealed class BadInputTests : IDisposable
{
    private const string Plan = """{ "scenarios": { "a": { "load": [ { "users": 1, "for": "1s" } ] } } }""";

    private readonly TempFolder _folder = new();

    public BadInputTests()
    {
        _folder.Write("nuget.config", "<configuration><packageSources><clear /><add key=\"feed\" value=\"feed\" /></packageSources></configuration>");
        Directory.CreateDirectory(_folder.At("feed"));
        _folder.Write("orca.json", Plan);
        _folder.Write("bad.json", "{\n  \"scenarios\": {\n    \"a\": { \"lod\": [] }\n  }\n}\n");
        _folder.Write("named.json", Plan.Replace("\"scenarios\"", "\"package\": \"Acme.Missing\", \"scenarios\"", StringComparison.Ordinal));
        _folder.Write("notes.txt", "not a plan");
        _folder.Write("load.cs", "#:sdk Orca.Sdk@3.0.0");
        _folder.Write("other.cs", "// This program has no SDK.");
        _folder.Write("report/report.json", "{ \"schema\": \"orca.report/9\" }");
        Directory.CreateDirectory(_folder.At("empty"));
    }

    /// <summary>Command lines, with <c>{closed}</c> for a port where nobody listens, and words that the message must hold.</summary>
    public static TheoryData<string, string> Lines => new()
    {
        { "rnu", "'orca' has no command 'rnu'. Did you mean 'run'?" },
        { "load run-1 browse 800", "'800' isn't a valid load. Write '800/s', '200 users'" },
        { "run --nope", "'orca run' has no option '--nope'" },
        { "run . --vus 2", "Did you mean '--users'?" },
        { "run . --duration 30s", "Did you mean '--for'?" },
        { "run . --no-color", "Set the environment variable NO_COLOR to 1." },
        { "run --dones 3", "Did you mean '--drones'?" },
        { "run orca.json --drones two", "'--drones two' isn't a number of drones. Write 1 to 100." },
        { "run . --targt http://localhost/", "Did you mean '--target'?" },
        { "run orca.json --drones 0", "'--drones 0' isn't a number of drones. Write 1 to 100." },
        { "run orca.json --quorum none", "'--quorum none' isn't a number of drones" },
        { "run orca.json --param x", "'--param x' has no value" },
        { "run orca.json --set x", "'--set x' has no value" },
        { "run orca.json --set nope=1", "'nope' isn't a known key" },
        { "run orca.json --target nowhere", "'nowhere' isn't an absolute address" },
        { "run Acme --redis localhost:1 --drones 2", "use only one of them" },
        { "run Acme.Missing --quorum 5 --drones 2", "Add --drones 5, or --redis" },
        { "run Acme.Missing --target localhost:5080", "'localhost:5080' isn't an absolute address" },
        { "run Acme.Missing --set color=red", "'color' isn't a known key" },
        { "run Acme.Missing --set http.version=4", "Use one of: 1.1, 2, 3" },
        { "run named.json --set scenarios.b.maxUsers=5", "The plan has no scenario 'b'" },
        { "run missing.cs", "No file or folder found" },
        { "run load.cs --push feed", "Add --redis host:port" },
        { "run --push feed load.cs", "Add --redis host:port" },
        { "run -r 127.0.0.1:{closed} load.cs", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "run load.cs --push feed --no-push --redis 127.0.0.1:{closed}", "use only one of them" },
        { "run Acme --push feed --no-push --redis 127.0.0.1:{closed}", "use only one of them" },
        { "run Acme --no-push", "'--no-push' is for a swarm" },
        { "run load", "Write 'load.cs' for the file" },
        { "run missing.nupkg", "No file or folder found" },
        { "run load.cs --push", "'--push' has no value" },
        { "run load.cs --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "run other.cs --redis 127.0.0.1:{closed}", "other.cs can't run on a swarm, because it doesn't use Orca.Sdk. Begin the file with" },
        { "run Acme --once --redis localhost:1", "'--once' runs in this process" },
        { "run missing.json", "No file or folder found" },
        { "run src/Missing.csproj", "No file or folder found" },
        { "run notes.txt", "'notes.txt' is neither a plan nor a project" },
        { "run a..b", "'a..b' isn't a valid package ID" },
        { "run empty", "No test package project found" },
        { "run orca.json", "'package' is missing" },
        { "run bad.json", "scenarios.a.lod: 'lod' isn't a known key (bad.json, line 3). Did you mean 'load'?" },
        { "run named.json", "Acme.Missing" },
        { "run Acme.Missing", "Acme.Missing" },
        { "run Acme.Missing --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "run Acme.Missing --tenant shop", "'--tenant' is for a swarm: add --redis host:port." },
        { "run Acme.Missing --redis not:a:port", "'--redis' has a server that isn't written as host:port" },
        { "run http://127.0.0.1:{closed} --for 5", "'--for 5' has no unit" },
        { "run http://127.0.0.1:{closed} --rate 5 --users 5", "both set the load" },
        { "run http://127.0.0.1:{closed} -H Accept", "isn't a header" },
        { "run http://127.0.0.1:{closed} --body @missing.json", "No file found" },
        { "run http://127.0.0.1:{closed} -e staging", "needs a plan or a .http file" },
        { "run ftp://127.0.0.1:{closed}", "isn't an HTTP address" },
        { "run missing.http", "No file or folder found" },
        { "run orca.json -X POST", "'--method' is for a URL" },
        { "new load.cs", "load.cs already exists" },
        { "new Shop.http", "isn't the name of a C# file" },
        { "new next.cs --from orca.json", "is no OpenAPI document" },
        { "drone --redis 127.0.0.1:{closed} --allow Acme.*", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "drone --redis localhost:1 --allow Acme.* --isolation none", "'--isolation none' isn't valid. Use Process or InProcess." },
        { "drone --redis localhost:1 --allow Acme.* --memory-limit much", "much" },
        { "drone --allow Acme.*", "Orca:Redis:Endpoints is empty" },
        { "leader --redis 127.0.0.1:{closed} --package Acme", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "leader --redis localhost:1 --stand-by", "Add --run-id" },
        { "drones", "Orca:Redis:Endpoints is empty" },
        { "drones --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "drones --redis 127.0.0.1:{closed} --tenant UPPER", "UPPER" },
        { "runs --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "runs --redis 127.0.0.1:{closed} --swarm no_such", "no_such" },
        { "stop --redis localhost:1", "stop" },
        { "stop some-run --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "resume some-run --redis 127.0.0.1:{closed}", "Redis at 127.0.0.1:{closed} cannot be reached" },
        { "validate bad.json", "bad.json(3): scenarios.a.lod" },
        { "validate missing.json", "No file or folder found" },
        { "validate named.json", "Acme.Missing" },
        { "lock orca.json", "Can't lock orca.json: the plan names no package" },
        { "lock Acme.Missing", "it isn't a plan file" },
        { "lock named.json", "Acme.Missing" },
        { "elastic setup", "Orca:Elasticsearch" },
        { "elastic replay nowhere --elastic http://127.0.0.1:9", "Folder 'nowhere' doesn't exist." },
        { "list orca.json", "is a plan, not a package" },
        { "list Acme.Missing", "Acme.Missing" },
        { "list Acme.Missing --feed nowhere", "nowhere" },
        { "report nowhere", "No report found" },
        { "report empty", "No report.json found" },
        { "report report", "report.json: The report has schema 'orca.report/9'" },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Lines))]
    [Trait("Duration", "Slow")]
    public async Task Command_WithAMistake_SaysWhichAndEndsWithTwo(string line, string words)
    {
        var closed = $"{Ports.Free()}";
        var before = Files();

        var ended = await OrcaHere.RunAsync(_folder.Path, line.Replace("{closed}", closed, StringComparison.Ordinal).Split(' '));

        Assert.Contains(words.Replace("{closed}", closed, StringComparison.Ordinal), ended.Error, StringComparison.Ordinal);
        Assert.Equal((ExitCode.BadInput, ""), (ended.ExitCode, ended.Output));
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
        Assert.Equal(before, Files());
    }

    [Theory]
    [InlineData("rnu orca.json")]
    [InlineData("run --dones 3")]
    [InlineData("run orca.json --targt http://localhost/")]
    [InlineData("run orca.json --set seed")]
    public async Task Command_Misspelled_SaysOneLine(string line)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, line.Split(' '));

        Assert.Single(ended.Error.TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData("run --nope --json")]
    [InlineData("run missing.json --json")]
    [InlineData("run orca.json --json")]
    [InlineData("run orca.json --drones 0 --json")]
    [InlineData("validate bad.json --json")]
    [InlineData("list Acme.Missing --json")]
    [InlineData("drones --json")]
    [InlineData("report nowhere --json")]
    public async Task Command_WithAMistakeAndJson_TellsItInJsonToo(string line)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, line.Split(' '));

        using var json = JsonDocument.Parse(ended.Output);
        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Equal(ExitCode.BadInput, json.RootElement.GetProperty("exitCode").GetInt32());
        Assert.All(json.RootElement.GetProperty("problems").EnumerateArray(), problem => Assert.NotEqual("", problem.GetProperty("what").GetString()));
        Assert.NotEqual("", ended.Error);
    }

    private List<string> Files() => [.. Directory.EnumerateFileSystemEntries(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
}
