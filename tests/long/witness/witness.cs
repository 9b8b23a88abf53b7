#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false

// Uses Orca as a person does, and writes what it saw to record.md. The script `run` beside it starts it, and shows what has changed.
// Its arguments are a folder with Orca's packages, their version, and the options of that script.

using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

var (packages, version) = (args[0], args[1]);
var only = args is [_, _, "--only", var word] ? word : null;
var here = Path.GetDirectoryName(ThisFile())!;
var root = Path.GetFullPath(Path.Combine(here, "..", "..", ".."));
var work = Directory.CreateTempSubdirectory("orca-witness-").FullName;
var record = new StringBuilder("# What Orca does, seen from outside\n\nWritten by `witness.cs`; never edited by hand.\n");
var watch = Stopwatch.StartNew();
List<Process> started = [];

foreach (var (name, value) in new[] { ("NO_COLOR", "1"), ("DOTNET_NOLOGO", "1"), ("MSBUILDDISABLENODEREUSE", "1"), ("Orca__Cache", $"{work}/cache") })
{
    Environment.SetEnvironmentVariable(name, value);
}

// The target counts its requests.
var requests = new ConcurrentDictionary<string, int>();
var builder = WebApplication.CreateSlimBuilder();
builder.Logging.ClearProviders();
await using var app = builder.Build();
app.Urls.Add("http://127.0.0.1:0");
app.Run(async context =>
{
    requests.AddOrUpdate($"{context.Request.Method} {context.Request.Path}", 1, (_, count) => count + 1);
    context.Response.StatusCode = context.Request.Path == "/broken" ? 500 : 200;
    await context.Response.WriteAsync("Hello");
});
await app.StartAsync();
var target = app.Urls.Single() + "/";
var redis = $"127.0.0.1:{FreePort()}";
var orphan = "";
var nobody = $"127.0.0.1:{FreePort()}";

try
{
    await PrepareAsync();

    await Run("The template: a new test package", "dotnet new orca-test -n Shop.LoadTests --debug:custom-hive {work}/hive", ".", shown: 2);
    await Run("The template: validate", "orca validate .", "Shop.LoadTests");
    await Run("The template: list", "orca list .", "Shop.LoadTests");
    await Run("The template: its tests", "dotnet test --nologo -v quiet", "Shop.LoadTests");
    await Run("The template: one iteration", "orca run . --once --target {target}", "Shop.LoadTests");
    await Run("The template: the plan, for two seconds", """orca run . --target {target} --set 'scenarios.browse.load=[{ "rate": 20, "for": "2s" }]' --set 'thresholds=["browse errors < 1%"]' --set limits.lateness=30s --quiet""", "Shop.LoadTests");

    Plan("visit", """ "visit": { "load": [ { "iterations": 60, "users": 3, "for": "1m" } ] } """, "visit errors < 1%", "visit checks.greets > 99%", "visit metric.pages.count >= 60");
    Plan("arrivals", """ "visit": { "load": [ { "rate": 20, "for": "3s" } ] } """, "visit p99 < 30s", "visit count > 100");
    Plan("long", """ "visit": { "load": [ { "rate": 20, "for": "12s" } ] } """, "visit errors < 1%");
    Plan("throws", """ "throws": { "load": [ { "iterations": 20, "users": 1, "for": "1m" } ] } """, "throws errors < 1%");
    Plan("broken", """ "broken-page": { "load": [ { "iterations": 20, "users": 2, "for": "1m" } ] } """, "broken-page errors < 1%");
    Plan("hopeless", """ "broken-page": { "load": [ { "rate": 20, "for": "1m" } ] } """, """{ "that": "broken-page errors < 10%", "after": "1s", "abort": true }""");
    Plan("hangs", """ "hangs": { "load": [ { "rate": 10, "for": "2s" } ], "maxUsers": 2 } """);
    Plan("set-up", """ "set-up-throws": { "load": [ { "iterations": 1, "users": 1, "for": "1m" } ] } """);
    await Run("A run that passes", "orca run visit.json --target {target}", shown: 60);
    await Run("Its report, shown again", "orca report");
    await Run("Three drones in one process", "orca run visit.json --target {target} --drones 3 --quiet");
    await Run("A threshold that fails", "orca run arrivals.json --target {target} --quiet");
    await Run("A threshold that ends the run", "orca run hopeless.json --target {target} --quiet", cutShort: true);
    await Run("A test that throws", "orca run throws.json --target {target} --quiet");
    await Run("A target that answers 500", "orca run broken.json --target {target} --quiet");
    await Run("A target that is not there", $"orca run visit.json --target http://{nobody}/ --quiet");
    await Run("A test that hangs, given up after its grace", "orca run hangs.json --target {target} --set grace=1s --quiet");
    await Run("Too few users for the arrivals", "orca run hangs.json --target {target} --set grace=1s --set limits.notStarted=0.01 --quiet");
    await Run("A set-up that throws", "orca run set-up.json --target {target} --quiet");
    await Run("Ctrl-C", "orca run long.json --target {target} --quiet", cutShort: true, meanwhile: async run =>
    {
        await Counted(20, run);
        Signal("INT", run);
    });
    await Run("A lock beside the plan", "orca lock visit.json");

    // Three drones over redis-server, each a process.
    Start($"redis-server --port {redis.Split(':')[1]} --bind 127.0.0.1", $"{work}/cache");
    var drones = Enumerable.Range(1, 3).Select(number => Start($"orca drone --redis {{redis}} --name drone-{number} --allow Witness.* --quiet", $"{work}/runs").Process).ToArray();
    Start("orca drone --redis {redis} --swarm strict --name drone-4 --allow Other.* --quiet", $"{work}/runs");
    await Run("A swarm of three drones", "orca run visit.json --target {target} --redis {redis} --quorum 3 --quiet");
    await Run("A swarm's drones", "orca drones --redis {redis}");
    await Run("A run that is stopped", "orca run long.json --target {target} --redis {redis} --quorum 3 --quiet", cutShort: true, meanwhile: async leader =>
    {
        await Counted(20, leader);
        await Output($"orca stop {await RunningId()} --redis {{redis}} --reason enough");
    });
    await Run("A run whose only drone declines", "orca run visit.json --target {target} --redis {redis} --swarm strict --set joinTimeout=5s --quiet");
    await Run("A drone that is stopped", "orca drone --redis {redis} --name drone-5 --allow Witness.* --quiet", meanwhile: async drone =>
    {
        for (var tries = 0; tries < 30 && !(await Output("orca drones --redis {redis}")).Text.Contains("drone-5"); tries++)
        {
        }

        Signal("TERM", drone);
    });
    await Run("A run whose leader is killed, resumed", "orca resume {orphan} --redis {redis} --quiet", cutShort: true, before: async () =>
    {
        var leader = Start("orca run long.json --target {target} --redis {redis} --quorum 3 --quiet", $"{work}/runs").Process;
        await Counted(20, leader);
        orphan = await RunningId();
        leader.Kill();
        await leader.WaitForExitAsync();
    });
    await Run("A run of which a drone is killed", "orca run long.json --target {target} --redis {redis} --quorum 3 --quiet", cutShort: true, meanwhile: async leader =>
    {
        await Counted(40, leader);
        drones[0].Kill();
    });

    // A custom host, as a drone and as a leader.
    await Run("A host from the template", "dotnet new orca-host -n Witness.Host --redis {redis} --debug:custom-hive {work}/hive", ".", shown: 2);
    await Run("The host, built", "dotnet build Witness.Host --nologo -v quiet", ".");
    var host = "dotnet {work}/Witness.Host/bin/Debug/net10.0/Witness.Host.dll --contentRoot {work}/Witness.Host --urls=http://127.0.0.1:0 --Orca:Swarm=hosts";
    Start($"{host} --Role=drone --Logging:LogLevel:Default=Warning", $"{work}/runs");
    await Run("The host as leader, and as drone", $"{host} --Role=leader --Orca:Plan={{work}}/runs/visit.json --Orca:Set:target={{target}} --Orca:Console=Verdict --Logging:LogLevel:Default=Warning --Logging:LogLevel:Microsoft=Warning");
    await Run("The host without a role", $"{host} --Role=queen");

    await Run("Bad input: no such file", "orca run nothing.json");
    await Run("Bad input: no such package", "orca run Nobody.LoadTests");
    await Run("Bad input: no such version", "orca run Witness.LoadTests@9.*");
    await Run("Bad input: no such option", "orca run visit.json --drnoes 3");
    await Run("Bad input: no such environment", "orca run visit.json --target {target} --environment nowhere --quiet");
    await Run("Bad input: no such test", """orca run visit.json --target {target} --set 'scenarios.vist.load=[{ "users": 1, "for": "1s" }]'""");
    await Run("Bad input: an unknown key", "orca run visit.json --set sead=1");
    await Run("Bad input: a bad duration", "orca run visit.json --set scenarios.visit.load[0].for=soon");
    await Run("Bad input: a bad threshold", """orca run visit.json --set 'thresholds=["visit p99 < fast"]'""");
    await Run("Bad input: a bad target", "orca run visit.json --target shop");
    await Run("Bad input: no target", "orca run visit.json --quiet");
    await Run("Bad input: no drones", "orca run visit.json --drones 0");
    File.WriteAllText($"{work}/runs/torn.json", "{\n  \"package\": \"Witness.LoadTests\",\n  \"scenarios\": {\n");
    await Run("Bad input: a torn file", "orca validate torn.json");

    if (only is null)
    {
        File.WriteAllText(Path.Combine(here, "record.md"), record.ToString());
    }
}
finally
{
    foreach (var process in started.Where(process => !process.HasExited))
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
    }

    Directory.Delete(work, recursive: true);
}

static string ThisFile([CallerFilePath] string path = "") => path;

static int FreePort()
{
    using var listener = new TcpListener(IPAddress.Loopback, 0);
    listener.Start();
    return ((IPEndPoint)listener.LocalEndpoint).Port;
}

// Installs the tool and the templates, and packs LoadTests.cs as a test package.
async Task PrepareAsync()
{
    Directory.CreateDirectory($"{work}/cache");
    Directory.CreateDirectory($"{work}/runs");
    File.WriteAllText($"{work}/nuget.config", """<configuration><packageSources><add key="orca" value="feed" /></packageSources></configuration>""");
    File.WriteAllText($"{work}/runs/nuget.config", """<configuration><packageSources><clear /><add key="orca" value="../feed" /></packageSources></configuration>""");
    foreach (var command in new[]
    {
        $"cp -r '{packages}' feed",
        $"dotnet tool install Orca.Tool --version {version} --tool-path tools",
        $"dotnet new install Orca.Templates@{version} --debug:custom-hive {work}/hive",
        $"dotnet new orca-test -n Witness.LoadTests --debug:custom-hive {work}/hive",
        $"cp {here}/LoadTests.cs Witness.LoadTests/src/Witness.LoadTests/",
        "dotnet pack Witness.LoadTests/src/Witness.LoadTests -o feed --nologo -v quiet",
    })
    {
        var (code, text) = await Output(command, work);
        if (code != 0)
        {
            throw new InvalidOperationException($"'{command}' ended with {code}:\n{text}");
        }
    }
}

// The limits are wide because this machine may be busy with other work.
void Plan(string name, string scenarios, params string[] thresholds) =>
    File.WriteAllText($"{work}/runs/{name}.json", $$"""
        {
          "package": "Witness.LoadTests",
          "scenarios": { {{scenarios}} },
          "thresholds": [ {{string.Join(", ", thresholds.Select(threshold => threshold.StartsWith('{') ? threshold : $"\"{threshold}\""))}} ],
          "limits": { "lateness": "30s", "notStarted": 1, "delivered": 0 }
        }
        """);

(Process Process, Task<string[]> Output) Start(string command, string folder)
{
    command = command.Replace("{work}", work).Replace("{target}", target).Replace("{redis}", redis).Replace("{orphan}", orphan);
    var words = Regex.Matches(command, @"'[^']*'|\S+").Select(word => word.Value.Trim('\'')).ToArray();
    var process = Process.Start(new ProcessStartInfo(words[0] == "orca" ? $"{work}/tools/orca" : words[0], words[1..])
    {
        WorkingDirectory = folder,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    })!;
    started.Add(process);
    return (process, Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
}

async Task<(int Code, string Text)> Output(string command, string? folder = null)
{
    var (process, output) = Start(command, folder ?? $"{work}/runs");
    var text = string.Concat(await output);
    await process.WaitForExitAsync();
    return (process.ExitCode, text);
}

async Task Counted(int count, Process run)
{
    while (requests.Values.Sum() < count && !run.HasExited)
    {
        await Task.Delay(50);
    }
}

async Task<string> RunningId() => Regex.Match((await Output("orca runs --redis {redis}")).Text, @"\S+(?= +running)").Value;

static void Signal(string name, Process process)
{
    if (!process.HasExited)
    {
        Process.Start("kill", [$"-{name}", $"{process.Id}"]);
    }
}

// Runs a command and records its exit code, its output, the facts of its report, and what the target counted.
// For a run that is cut short it only records which counts are 0. If the machine was too busy to start all arrivals, it tries again.
async Task Run(
    string title, string command, string folder = "runs", int shown = 12, bool cutShort = false, Func<Task>? before = null, Func<Process, Task>? meanwhile = null, int tries = 3)
{
    if (only is not null && !title.Contains(only, StringComparison.OrdinalIgnoreCase))
    {
        return;
    }

    requests.Clear();
    await (before?.Invoke() ?? Task.CompletedTask);
    var there = Files(Path.Combine(work, folder));
    var (process, output) = Start(command, Path.Combine(work, folder));
    await (meanwhile?.Invoke(process) ?? Task.CompletedTask);
    await Task.WhenAny(process.WaitForExitAsync(), Task.Delay(TimeSpan.FromMinutes(2)));
    if (!process.HasExited)
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
    }

    List<string> facts = [];

    // What a killed leader has written depends on the moment.
    var files = Files(Path.Combine(work, folder)).Except(there).Where(file => !file.Contains("leader-1")).ToArray();
    if (files.SingleOrDefault(file => file.EndsWith("/report.json")) is { } file)
    {
        var report = JsonNode.Parse(File.ReadAllText(Path.Combine(work, folder, file)))!;
        if (!cutShort && tries > 1 && report["totals"]!["missed"]!.GetValue<int>() > 0)
        {
            await Run(title, command, folder, shown, tries: tries - 1);
            return;
        }

        facts.AddRange(Facts(report));
        if (cutShort)
        {
            var unreported = requests.Values.Sum() - report["totals"]!["started"]!.GetValue<int>();
            facts.Add($"the report has what the target counted, up to its last second: {(unreported is >= 0 and <= 20 ? "yes" : $"no, it lacks {unreported}")}");
        }
    }

    facts.Add($"target counted: {Listed(requests.OrderBy(request => request.Key).Select(request => $"{request.Key} {request.Value}"))}");
    facts.AddRange(files.GroupBy(Path.GetDirectoryName).OrderBy(group => group.Key, StringComparer.Ordinal)
        .Select(group => $"files in {Path.Combine(".", group.Key!)}: {Listed(group.Select(Path.GetFileName).Order(StringComparer.Ordinal)!)}"));
    foreach (var (name, text) in new[] { "output", "errors" }.Zip(await output))
    {
        // A random run ID can look like a time, such as 234s, so it's replaced first.
        var stable = process.ExitCode == 2 || command.StartsWith("orca v") ? text : WithoutTimes(Normal(text));
        var lines = stable.Split('\n').Where(line => line.Trim(' ', '─', '\r').Length > 0).Take(shown).ToArray();
        facts.AddRange(lines.Length == 0 ? [] : [$"{name}:", .. lines.Select(line => "  " + line.TrimEnd())]);
    }

    if (cutShort)
    {
        facts = [.. facts.Select(fact => Regex.Replace(Regex.Replace(fact, @", missed \d+", ""), @"(?<=(started|finished|ok|failed|requests|count|passed|GET /\w*) )[1-9]\d*|\b[1-9][\d,]*(?= (iterations|failed|requests))", "some"))];
    }

    var entry = Normal($"\n## {title}\n\n`{command}`\n\n```\nexit code: {process.ExitCode}\n{string.Join('\n', facts)}\n```\n");
    record.Append(entry);
    Console.WriteLine(only is null ? $"{watch.Elapsed:m\\:ss} {title}" : entry);
}

static string[] Files(string folder) =>
[
    .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file))
        .Where(file => !file.Split('/').Any(part => part is "obj" or "bin" or "cache" or "hive")),
];

static string Listed(IEnumerable<string> items) => items.DefaultIfEmpty("none").Aggregate((all, next) => $"{all}, {next}");

static IEnumerable<string> Facts(JsonNode report)
{
    static string Counts(JsonNode node, params string[] names) => string.Join(", ", names.Select(name => $"{name} {node[name]}"));

    yield return $"verdict: {report["verdict"]}";
    foreach (var reason in report["reasons"]!.AsArray())
    {
        yield return $"reason: {reason!["verdict"]} {reason["cause"]}".TrimEnd();
    }

    foreach (var scenario in report["scenarios"]!.AsArray())
    {
        var measured = scenario!["measured"]!;
        yield return $"{scenario["name"]}: {Counts(measured, "started", "finished", "ok", "failed", "dropped", "missed", "interrupted")}";
        foreach (var step in measured["steps"]!.AsArray())
        {
            yield return $"{scenario["name"]}/{step!["name"]}: {Counts(step, "ok", "failed")}{(step["http"] is { } http ? ", " + Counts(http, "requests", "broken") : "")}";
        }

        foreach (var error in measured["errors"]!.AsArray())
        {
            yield return $"error: {Counts(error!, "kind", "count")}";
        }

        foreach (var check in measured["checks"]!.AsArray())
        {
            yield return $"check: {Counts(check!, "name", "passed", "failed")}";
        }
    }

    foreach (var threshold in report["thresholds"]!.AsArray())
    {
        yield return $"threshold: {threshold!["text"]}: {(threshold["passed"]!.GetValue<bool>() ? "held" : "failed")}";
    }

    var drones = report["drones"]!.AsArray();
    yield return $"drones: {drones.Count}, {drones.Count(drone => drone!["lost"]!.GetValue<bool>())} lost";
}

// Replaces text that differs between runs or machines.
string Normal(string text)
{
    text = text.Replace(work, "WORK").Replace(root, "ROOT");
    text = Regex.Replace(text, @"127\.0\.0\.1:\d+", "127.0.0.1:PORT");
    text = Regex.Replace(text, @"\d{8}-\d{6}-[a-z0-9]{4}(?!-?[a-z])(-\d+)?\b", "RUN");
    text = Regex.Replace(text, @"\d{8}-\d{6}", "DATE");
    text = Regex.Replace(text, @"(DATE-[a-z-]+)-[a-z0-9]{4}(-\d+)?(?=[/:])", "$1-RUN");
    return Regex.Replace(text, $@"(\b{Environment.UserName} on )?\b{Environment.MachineName}(-[0-9a-f]+)*\b", match => match.Groups[1].Success ? "USER on MACHINE" : "MACHINE");
}

// Removes the rows of intervals, all times and rates, the classes of log messages, and stack traces.
static string WithoutTimes(string text)
{
    text = Regex.Replace(text, @"^ +(time|[\d.]+m?s) +(users|\d).*\n", "", RegexOptions.Multiline);
    text = Regex.Replace(text, @"^\d\d:\d\d:\d\d (\w+: )[\w.]+(?=\[)", "$1", RegexOptions.Multiline);
    text = Regex.Replace(text, @"^ +! \d+ of \d+ requests? failed.*\n", "", RegexOptions.Multiline);
    text = Regex.Replace(text, @"\d+ new connections?", "# new connections");
    text = Regex.Replace(text, @"[\d.]+%\s+of\s+its\s+time\s+was\s+[^.]+", "# of its time was PHASE");
    text = Regex.Replace(text, @" +at [\w.]+\(.*", "");
    text = Regex.Replace(text, @"\b\d\d:\d\d:\d\d\.\d+|\b\d+(,\d{3})*(\.\d+)?( ?(ms|µs|s|m)\b|/s)( \d\ds)?", "#");

    // Whether the drones' first second is slow depends on the machine.
    text = Regex.Replace(text, @"^ +· The p99 was # at first,[^·]*?a\s+few\s+seconds\.\n", "", RegexOptions.Multiline);
    text = Regex.Replace(text, @"^ +· Requests waited # inside Orca.*\n", "", RegexOptions.Multiline);

    // A late start gives this event a time, and moves the break in the line after it.
    text = Regex.Replace(text, @" +(# )?· The load starts", "    # · The load starts");
    text = Regex.Replace(text, @"^ +#(?= [·!] )", "    #", RegexOptions.Multiline);
    text = Regex.Replace(text, @"from\s+that\s+time on", "from that time on");
    return Regex.Replace(text, @"(?<=\S) {2,}", "  ");
}
