using System.CommandLine;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.Hosting.Sources;
using Orca.Plans;

namespace Orca.Tool.Servers;

/// <summary>Turns a command line into the request that starts its run through a dashboard's API.</summary>
internal static class ServerRequest
{
    private static readonly CommandOption[] Usable =
    [
        .. RunOptions.Plan.Except([HttpOptions.UnixSocket]),
        RunOptions.Server, RunOptions.AllowHttp, RunOptions.Out, RunOptions.Quiet, RunOptions.Open, RunOptions.Json,
    ];

    public static Outcome<JsonObject> Create(string name, ParseResult parsed, Func<string, string?> getVariable)
    {
        if (!RunSource.Read(name).TryGet(out var source, out var problems))
        {
            return problems;
        }

        if (Check(source, parsed) is { } unfit)
        {
            return unfit;
        }

        // Options such as --target and --param are settings too.
        var options = CommandHost.ReadPackageOptions(parsed);
        var tags = RevisionTags.AddTo(new() { Name = name, Scenarios = [] }, getVariable).Tags;
        Dictionary<string, JsonNode?> fields = new()
        {
            ["package"] = source.Name,
            ["version"] = source.Version,
            ["environment"] = options.Environment,
            ["load"] = parsed.Get(RunOptions.Users) is { } users ? $"{users} users" : parsed.Get(RunOptions.Rate),
            ["for"] = parsed.Get(RunOptions.For),
            ["iterations"] = parsed.Get(RunOptions.Iterations),
            ["thresholds"] = List(parsed.GetAll(RunOptions.Threshold)),
            ["scenarios"] = List(parsed.GetAll(RunOptions.Scenario)),
            ["locations"] = List(parsed.GetAll(RunOptions.Location)),
            ["set"] = List(options.Set.Select(setting => $"{setting.Key}={setting.Value}")),
            ["tags"] = List(tags.Where(tag => !options.Set.ContainsKey($"tags.{tag.Key}")).Select(tag => $"{tag.Key}={tag.Value}")),

            // A command that is killed can't stop its run.
            ["lease"] = "1m",

            // Makes it safe to send the request again when its response is lost.
            ["key"] = $"{Guid.NewGuid()}",
        };
        return new JsonObject(fields.Where(field => field.Value is not null));
    }

    private static Problem? Check(RunSource source, ParseResult parsed)
    {
        if (source.Kind != RunSourceKind.Package)
        {
            return RunOptions.ServerNeedsPackage;
        }

        var given = parsed.CommandResult.Command.Options.Select(CommandOption.Of).OfType<CommandOption>().Where(parsed.Has);
        if (given.Except(Usable).FirstOrDefault() is { } local)
        {
            return new($"'{local.Name}' is for a run that this process leads, and with '--server', the server leads it.")
            {
                Advice = "Use only one of them.",
            };
        }

        return parsed.Has(RunOptions.Rate) && parsed.Has(RunOptions.Users)
            ? new("'--rate' and '--users' both set the load.") { Advice = "Use only one of them." }
            : null;
    }

    private static JsonArray List(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode)text)]);
}
