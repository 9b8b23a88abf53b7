#:sdk Microsoft.NET.Sdk.Web
#:package YamlDotNet@18.1.0
#:property PublishAot=false
#:property EnableDefaultRunWorkingDirectory=false

// Runs the job of a GitHub workflow in the current folder, as GitHub would: dotnet run .ci/workflow.cs FILE COMMENTS [JOB]
// FILE is a workflow, or a document that shows one. Only GitHub itself is replaced: the comments of the pull request are in the file COMMENTS, and
// variables and secrets of the repository are environment variables.

using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Serialization;

var text = File.ReadAllText(args[0]);
if (Path.GetExtension(args[0]) == ".md")
{
    text = Regex.Match(text, "^```yaml\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline).Groups[1].Value;
}

var workflow = JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(new Deserializer().Deserialize(text)!))!;
var jobs = workflow["jobs"]!.AsObject();
var job = args is [_, _, var named] ? jobs[named]! : jobs.Single(each => each.Value!["steps"] is not null).Value!;

var comments = File.Exists(args[1]) ? JsonNode.Parse(File.ReadAllText(args[1]))!.AsArray() : [];
var builder = WebApplication.CreateSlimBuilder();
builder.Logging.ClearProviders();
builder.WebHost.UseUrls("http://127.0.0.1:0");
await using var github = builder.Build();
github.MapGet("/comments", () => comments);
github.MapPost("/comments", (JsonObject comment) => comments.Add(new JsonObject { ["url"] = $"{github.Urls.Single()}/comments/{comments.Count}", ["body"] = comment["body"]!.GetValue<string>() }));
github.MapPatch("/comments/{number}", (int number, JsonObject comment) => { comments[number]!["body"] = comment["body"]!.GetValue<string>(); });
await github.StartAsync();
foreach (var comment in comments)
{
    comment!["url"] = $"{github.Urls.Single()}/comments/{comments.IndexOf(comment)}";
}

var failed = false;
var processes = new List<Process>();
foreach (var step in job["steps"]!.AsArray().OfType<JsonNode>())
{
    var name = (step["name"] ?? step["uses"] ?? step["run"])!.GetValue<string>();
    var condition = step["if"]?.GetValue<string>() ?? "";
    if (failed && !condition.Contains("!cancelled()"))
    {
        Console.WriteLine($"--- {name}: skipped");
        continue;
    }

    // Of the actions, only this one uses what the commands made.
    var path = step["with"]?["path"];
    var command = step["uses"]?.GetValue<string>().Split('@')[0] switch
    {
        "actions/upload-artifact" => $"ls -l {path}",
        _ => step["run"]?.GetValue<string>(),
    };
    if (command is null)
    {
        continue;
    }

    Console.WriteLine($"--- {name}");
    var start = new ProcessStartInfo("setsid", ["bash", "-e", "-c", Evaluate(command)]);
    foreach (var (variable, value) in ((IEnumerable<KeyValuePair<string, JsonNode?>>)[.. job["env"]?.AsObject() ?? [], .. step["env"]?.AsObject() ?? []]))
    {
        start.Environment[variable] = Evaluate(value!.ToString());
    }

    var process = Process.Start(start)!;
    processes.Add(process);
    await process.WaitForExitAsync();
    if (process.ExitCode != 0)
    {
        Console.WriteLine($"--- {name}: exit code {process.ExitCode}");
        failed = true;
    }
}

// What the steps have left running ends with the job.
foreach (var process in processes)
{
    using var kill = Process.Start(new ProcessStartInfo("kill", ["--", $"-{process.Id}"]) { RedirectStandardError = true })!;
    await kill.WaitForExitAsync();
}

File.WriteAllText(args[1], comments.ToJsonString());
return failed ? 1 : 0;

string Evaluate(string text) => Regex.Replace(text, @"\$\{\{ (\S+) \}\}", expression => expression.Groups[1].Value switch
{
    "job.services.postgres.ports['5432']" => Environment.GetEnvironmentVariable("PGPORT")!,
    "github.token" => "token",
    "github.event.pull_request.comments_url" => $"{github.Urls.Single()}/comments",
    var setting when setting.Split('.') is ["vars" or "secrets", var variable] => Environment.GetEnvironmentVariable(variable) ?? throw new InvalidOperationException($"Set {variable}."),
    var other => throw new InvalidOperationException($"{args[0]} uses {other}, which this script doesn't know."),
});
