using System.CommandLine;
using System.Text;
using Microsoft.OpenApi;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Tool.Output;
using Orca.Tool.Scripts;
using Orca.Tool.Writing;

namespace Orca.Tool.Apis;

/// <summary>Takes an OpenAPI document through the stages: read, choose, rehearse, and write.</summary>
/// <param name="source">The document's file or address.</param>
/// <param name="file">The test's file.</param>
/// <param name="parsed">The options.</param>
internal sealed class ApiTest(string source, string file, ParseResult parsed)
{
    public static readonly CommandOption Writes = new(
        "--writes", null, "For an OpenAPI document: also create rows, and change and delete those. Default: only GET and HEAD.");

    private const int RequestsPerSecond = 20, Seconds = 10;

    private static readonly Uri NoTarget = new("http://localhost:5000/");

    private readonly Uri? _address = ApiSource.AddressOf(source);
    private readonly OrcaOptions _options = parsed.Apply(new());

    private bool Rehearses => _address is not null || parsed.Has(RunOptions.Target);

    /// <summary>Returns what to tell the user.</summary>
    public async Task<Outcome<string>> CreateAsync(CancellationToken ct)
    {
        if (!ReadHeaders().TryGet(out var headers, out var problems) || !ReadTarget().TryGet(out var given, out problems))
        {
            return problems;
        }

        var target = new Uri(given.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped));
        var text = _address is null
            ? ApiSource.Read(source)
            : await ApiSource.FetchAsync(_address, target.IsBaseOf(_address) ? ApiLogin.ForDocument(parsed, headers) : [], ct);
        if (!text.TryGet(out var content, out problems)
            || !ApiDocument.Parse(content, Redaction.ForDisplayOfAddress(source)).TryGet(out var document, out problems))
        {
            return problems;
        }

        try
        {
            var basePath = parsed.Has(RunOptions.Target) && given.AbsolutePath != "/" ? given.AbsolutePath.TrimEnd('/') : null;
            return ApiLogin.CompleteOptions(parsed, _options, document, target) is { } incomplete
                ? incomplete
                : await CreateAsync(document.ListOperations(basePath), new(headers, document), target, ct);
        }
        catch (Exception e) when (e is OpenApiException or InvalidOperationException { Source: "Microsoft.OpenApi" })
        {
            // References are only followed by now.
            return new Problem($"The document has a broken reference: {PlainText.Cut(PlainText.OneLine(e.Message), 200).TrimEnd('.')}.")
            {
                Advice = "Correct it, or leave its operations out with --only.",
            };
        }
    }

    private async Task<Outcome<string>> CreateAsync(List<ApiOperation> all, ApiLogin login, Uri target, CancellationToken ct)
    {
        if (!ApiChoice.Create(all, [.. parsed.GetAll(RequestOptions.Only)], parsed.Has(Writes)).TryGet(out var choice, out var problems)
            || !BuildPlan(target, rate: 1, TimeSpan.Zero).TryGet(out var plan, out problems)
            || !ReadParameters(all).TryGet(out var given, out problems))
        {
            return problems;
        }

        var http = plan.Scenarios[0].Http;
        login.Choose(Rehearses, hasAuth: http.Auth is not null);
        var values = new ApiValues(given, login);
        var rehearsal = new ApiRehearsal([.. login.Values, http.Auth?.Password ?? "", http.Auth?.ClientSecret ?? ""]);
        var planned = Rehearses
            ? await CreateUser(login.ForRehearsal(http), target)
                .RunAsync(user => PlanAsync(call => rehearsal.SendAsync(user, call, ct)), ct)
            : await PlanAsync(ApiRehearsal.ImagineAsync);
        if (!planned.TryGet(out var reads, out problems))
        {
            return problems;
        }

        var writes = new WritePlanner(all, choice, values, reads);
        choice.Beyond.AddRange(writes.PlanAll());
        var failed = choice.Taken.FindAll(one => reads.Failures.ContainsKey(one) && !writes.TryRead(one));
        var steps = new ApiSteps(choice.Taken, reads, writes);
        var summary = new ApiSummary(file, Rehearses ? target : null, all, choice, failed, reads.Refusals > 0 ? login.Advice : null);
        if (steps.Steps.Count(step => step is CallStep) is not (> 0 and var calls))
        {
            return summary.ExplainNothing(steps.Steps.OfType<NoteStep>().First(note => !note.IsHeading).Text);
        }

        var rate = Math.Clamp(decimal.Round((decimal)RequestsPerSecond / calls, 1), 0.2m, 2);
        if (!BuildPlan(target, rate, rehearsal.Slowest).TryGet(out plan, out problems))
        {
            return problems;
        }

        var scenario = plan.Scenarios[0] with { Http = login.ForTest(http) with { Routes = [.. steps.ListRoutes()] } };
        var script = new TestScript(plan with { Target = target, Scenarios = [scenario] }, [], steps.Steps);
        return NewFile.Write(file, Encoding.UTF8.GetBytes(new ProgramWriter(script).Write().Text)) is { } unwritten
            ? unwritten
            : summary.Write(script);

        Task<ReadPlanner> PlanAsync(Func<ApiCall, Task<ApiAnswer>> send) =>
            new ReadPlanner(all, values, send).PlanAsync(choice.Taken.Where(one => one.IsRead));
    }

    private OneUser CreateUser(HttpSettings http, Uri target) => new(
        target,
        http with { Expect = ["4xx", "5xx"], Timeout = ApiRehearsal.Timeout },
        http.Auth?.Provider is { } provider ? [target, provider] : [target],
        Path.Join(Path.GetDirectoryName(file), "data"));

    // The limit leaves room for a service that is as slow as in the rehearsal.
    private Outcome<RunPlan> BuildPlan(Uri target, decimal rate, TimeSpan slowest)
    {
        var builder = new RunPlanBuilder("load").Target(target.AbsoluteUri).Scenario("api", Load.Rate(rate).For(seconds: Seconds))
            .Threshold($"*/* p95 < {ValueText.Format(1 + (int)(3 * slowest.TotalSeconds))}s");
        return ConfiguredRun.ReadOverrides(_options).TryGet(out var overrides, out var problems) ? builder.Build(overrides) : problems;
    }

    private Outcome<Uri> ReadTarget() => parsed.Get(RunOptions.Target) is not { } text ? _address ?? NoTarget
        : ApiSource.AddressOf(text) is { } target ? target
        : new Problem($"'--target {Redaction.ForDisplayOfAddress(text)}' isn't an HTTP address.") { Advice = $"Write it as {NoTarget}." };

    private Outcome<Dictionary<string, string>> ReadHeaders() =>
        parsed.GetAll(RequestOptions.Header).All(line => line.Split(':', 2) is [var name, _] && HttpReader.IsToken(name))
            ? new Dictionary<string, string>(ReadPairs(RequestOptions.Header, ':'), StringComparer.OrdinalIgnoreCase)
            : new Problem("A '--header' has no name.") { Advice = "Write it as \"X-Api-Key: value\"." };

    private Outcome<Dictionary<string, string>> ReadParameters(List<ApiOperation> all)
    {
        var given = ReadPairs(RunOptions.Param, '=');
        foreach (var (name, value) in given)
        {
            if (!all.Exists(operation => operation.InPath.Concat(operation.Required).Any(one => one.Name == name || one.Option == name)))
            {
                return new Problem($"No operation needs a parameter '{Redaction.ForDisplay(name)}'.")
                {
                    Advice = "Spell it as the document does. Add an optional one to the test itself.",
                };
            }

            if (!ApiValues.IsUsable(value) || Credentials.IsName(name))
            {
                return new Problem($"'--param {Redaction.ForDisplay(name)}' is empty, or is a credential.")
                {
                    Advice = $"Give it a value, or put a credential into Orca__Secrets__{ApiLogin.NameSecret(name)}.",
                };
            }
        }

        return given;
    }

    private Dictionary<string, string> ReadPairs(CommandOption option, char separator) => parsed.GetAll(option).Reverse()
        .Select(pair => pair.Split(separator, 2)).DistinctBy(pair => pair[0], StringComparer.OrdinalIgnoreCase)
        .ToDictionary(pair => pair[0], pair => pair[1].Trim());
}
