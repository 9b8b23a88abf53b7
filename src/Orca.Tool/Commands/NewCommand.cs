using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Hosting.Sources;
using Orca.Tool.Output;
using Orca.Tool.Recordings;
using Orca.Tool.Translating;
using Orca.Tool.Writing;

namespace Orca.Tool.Commands;

/// <summary><c>orca new</c>: writes a load test in one file.</summary>
internal sealed partial class NewCommand : ToolCommand
{
    private const string DefaultUrl = "http://localhost:5000/";

    private static readonly CommandOption From = new(
        "--from", "url|file", $"The URL, the .http file, or the .har file whose requests the test sends. Default: {DefaultUrl}.");

    private readonly Argument<string> _file = CreateFileArgument();

    public NewCommand()
        : base(
            "new",
            "Writes a load test in C# that sends the requests of a URL, a .http file, or a recording. Overwrites nothing.",
            "orca new load.cs --from Shop.http",
            "orca new load.cs --from visit.har --rehearse --as accounts.csv",
            "orca new load.cs --from https://localhost:5001/products --rate 50 --for 1m")
    {
        Arguments.Add(_file);
        this.AddOptions([From, .. Consent.Options]);
        this.AddOptions(RequestOptions.All.Except([RequestOptions.Data, RequestOptions.FailOnGraphQlErrors]));
        this.AddOptions([.. RunOptions.Load, RunOptions.Target, RunOptions.Param, RunOptions.Environment]);
        this.AddOptions(HttpOptions.Login);
    }

    public static Argument<string> CreateFileArgument() =>
        new("file") { Description = "The file to create.", DefaultValueFactory = _ => "load.cs" };

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var (file, from) = (parsed.GetValue(_file)!, parsed.Get(From) ?? DefaultUrl);
        if ((NewFile.CheckProgram(file) ?? RefuseOpenApi(from)) is { } unfit)
        {
            return new CommandOutput(json: false).Problem(unfit);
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
            return new Problem($"'--from {from}' is neither a URL nor a .http file nor a .har file.")
            {
                Advice = "Write it as https://localhost:5001/products, Shop.http, or visit.har.",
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

    // An address isn't requested, so only its name can tell.
    private static Problem? RefuseOpenApi(string source) =>
        OpenApiName().IsMatch(source) || (File.Exists(source) && ReferenceEquals(OtherDocuments.Refuse(source), OtherDocuments.OpenApi))
            ? OtherDocuments.OpenApi
            : null;

    [GeneratedRegex(@"(openapi|swagger)(/[^/]+)?\.(json|ya?ml)$|/api-docs$", RegexOptions.IgnoreCase)]
    private static partial Regex OpenApiName();
}
