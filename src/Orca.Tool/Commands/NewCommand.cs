using System.CommandLine;
using System.Text;
using Orca.Hosting.Commands;
using Orca.Hosting.Sources;
using Orca.Tool.Apis;
using Orca.Tool.Output;
using Orca.Tool.Recordings;
using Orca.Tool.Translating;
using Orca.Tool.Writing;

namespace Orca.Tool.Commands;

/// <summary><c>orca new</c>: writes a load test in one file.</summary>
internal sealed class NewCommand : ToolCommand
{
    private const string DefaultUrl = "http://localhost:5000/";

    private static readonly CommandOption From = new(
        "--from",
        "url|file",
        $"The URL, the .http file, the OpenAPI document, or the .har file whose requests the test sends. Default: {DefaultUrl}.");

    private readonly Argument<string> _file = CreateFileArgument();

    public NewCommand()
        : base(
            "new",
            "Writes a load test in C# that sends the requests of a URL, a .http file, an OpenAPI document, or a recording. "
            + "Overwrites nothing.",
            "orca new load.cs --from Shop.http",
            "orca new load.cs --from http://localhost:5490/openapi/v1.json",
            "orca new load.cs --from visit.har --rehearse --as accounts.csv",
            "orca new load.cs --from https://localhost:5001/products --rate 50 --for 1m")
    {
        Arguments.Add(_file);
        this.AddOptions([From, ApiTest.Writes, .. Consent.Options]);
        this.AddOptions(RequestOptions.All.Except([RequestOptions.Data, RequestOptions.FailOnGraphQlErrors]));
        this.AddOptions([.. RunOptions.Load, RunOptions.Target, RunOptions.Param, RunOptions.Environment]);
        this.AddOptions(HttpOptions.Login);
    }

    public static Argument<string> CreateFileArgument() =>
        new("file") { Description = "The file to create.", DefaultValueFactory = _ => "load.cs" };

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var (file, from) = (parsed.GetValue(_file)!, parsed.Get(From) ?? DefaultUrl);
        var isDocument = ApiSource.IsDocument(from) && !RecordedTest.IsRecording(from) && !parsed.Has(RequestOptions.Method);
        if ((NewFile.CheckProgram(file) ?? (isDocument ? RefuseForDocument(from, parsed) : RefuseWrites(parsed))) is { } unfit)
        {
            return new CommandOutput(json: false).Problem(unfit);
        }

        if (isDocument)
        {
            return new CommandOutput(json: false).Text(await new ApiTest(from, file, parsed).CreateAsync(ct));
        }

        if (!RecordedTest.IsRecording(from))
        {
            return new CommandOutput(json: false).Text(Write(from, file, parsed));
        }

        if (HttpOptions.Login.FirstOrDefault(parsed.Has) is { } login)
        {
            var text = $"'{login.Name}' isn't for a recording, which has its own login. Leave it out.";
            return new CommandOutput(json: false).Problem(new(text));
        }

        // A file can come from anywhere, so only the options of a rehearsal lead to questions.
        if (!Consent.Options.Any(parsed.Has))
        {
            return await RecordedTest.FromFileAsync(from, file, parsed, terminal: null, ct);
        }

        using var interruption = new Interruption(ct);
        return await RecordedTest.FromFileAsync(from, file, parsed, Questions.InTerminal, interruption.Token);
    }

    private static Outcome<string> Write(string from, string file, ParseResult parsed)
    {
        if (Consent.Options.FirstOrDefault(parsed.Has) is { } option)
        {
            return new Problem($"'{option.Name}' is only for a recording.") { Advice = "Leave it out, or add --from visit.har." };
        }

        if (!RunSource.Read(from, parsed, HandlerReader.Read).TryGet(out var source, out var problems))
        {
            return problems;
        }

        if (source.Requests is not { } run)
        {
            return new Problem($"'--from {from}' is no URL, .http file, OpenAPI document, or .har file.")
            {
                Advice = "Write it as https://localhost:5001/products, Shop.http, openapi.json, or visit.har.",
            };
        }

        if (!run.BuildPlan(parsed.Apply(new())).TryGet(out var plan, out problems))
        {
            return problems;
        }

        if (plan.Scenarios[0].Http.RenewsLogin)
        {
            return new Problem("'--renew-login' can't be written as C#.")
            {
                Advice = "Leave it out, and then move the request that gives the token into user.UseTokenAsync.",
            };
        }

        var script = new RequestTranslator(run.List.Requests).Translate(plan);
        if (NewFile.Write(file, Encoding.UTF8.GetBytes(new ProgramWriter(script).Write().Text)) is { } unwritten)
        {
            return unwritten;
        }

        var secrets = string.Join(", ", script.Secrets.Select(name => $"Orca__Secrets__{name}"));
        var needs = secrets is "" ? "" : $"It reads private values from the environment: set {secrets}. ";
        return $"Created {file}. {needs}Try it with 'orca run {file} --once'.";
    }

    private static Problem? RefuseWrites(ParseResult parsed) => parsed.Has(ApiTest.Writes)
        ? new("'--writes' is only for an OpenAPI document.") { Advice = "Leave it out, or save the document as a file, and name that." }
        : null;

    private static Problem? RefuseForDocument(string source, ParseResult parsed)
    {
        CommandOption[] others = [.. RequestOptions.All.Except([RequestOptions.Header, RequestOptions.Only]), RunOptions.Environment];
        if (others.Concat(Consent.Options).FirstOrDefault(parsed.Has) is { } option)
        {
            return new($"'{option.Name}' isn't for an OpenAPI document.") { Advice = "Leave it out." };
        }

        return File.Exists(source) && OtherDocuments.Refuse(source) is { } other && other != OtherDocuments.OpenApi ? other : null;
    }
}
