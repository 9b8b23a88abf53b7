using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Execution.Connections;
using Orca.Execution.Requests;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Leaders;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;
using Orca.Runs.Leading;
using static Orca.Hosting.Commands.RequestOptions;

namespace Orca.Hosting.Sources;

/// <summary>The run of a URL or a .http file, on the built-in test.</summary>
internal sealed partial record RequestRun(string Name, RequestList List, bool IsUrl = false) : ITestSource
{
    public const string Scenario = "requests";

    /// <summary>Gets empty layers, which name the environments of this run, and what it leaves unused.</summary>
    private PlanLayer[] Notices { get; init; } = [];

    private bool ExpectsGraphQlErrors { get; init; }

    /// <summary>Returns a problem if an option means nothing for a kind of source.</summary>
    public static Problem? CheckOptions(RunSourceKind kind, ParseResult parsed)
    {
        if (kind != RunSourceKind.HttpFile && ForFile.FirstOrDefault(parsed.Has) is { } misplaced)
        {
            var advice = misplaced == Data && kind == RunSourceKind.Url ? "To send a body, use --body." : "Leave it out.";
            return new($"'{misplaced.Name}' needs a .http file. {advice}");
        }

        if (kind is not (RunSourceKind.Url or RunSourceKind.HttpFile) && parsed.IsOff(FailOnGraphQlErrors))
        {
            return new($"'{FailOnGraphQlErrors.Name}' is for a URL or a .http file. Use --set http.expect=graphql.");
        }

        (CommandOption[] unfit, var why) = kind switch
        {
            RunSourceKind.Url => ([RunOptions.Environment], "needs a plan or a .http file. Leave it out."),
            RunSourceKind.HttpFile => ([Method, Body], "is for a URL. Write it into the .http file."),
            _ => (All, "is for a URL. A test in code makes its own requests; --set http.headers.NAME=VALUE adds a header to them."),
        };
        return unfit.FirstOrDefault(parsed.Has) is { } option ? new($"'{option.Name}' {why}") : null;
    }

    public static Outcome<RequestRun> Read(RunSource source, ParseResult parsed, HandlerTranslator? translator = null)
    {
        try
        {
            HeaderTemplate[] headers =
            [
                .. parsed.GetAll(Header).Select(line => RequestList.ReadHeader(line, value => [new(PartKind.Text, value)]))
                    .Select(header => header with { IsForTarget = Credentials.IsName(header.Name) }),
            ];
            if (source.Kind == RunSourceKind.Url)
            {
                var hasVariable = parsed.GetAll(RunOptions.Param).Any(pair => pair.Split('=')[0] != TlsFiles.PasswordParameter);
                OptionUses.Warn(parsed, "a URL has no variables", hasVariable ? [RunOptions.Param] : []);
                return ReadUrl(source.Name, headers, parsed);
            }

            var file = new HttpFile(source.Name)
            {
                Only = [.. parsed.GetAll(Only)],
                Login = parsed.Get(Login),
                Data = [.. parsed.GetAll(Data)],
                Translator = translator,
            };
            var read = ReadFile(file, parsed.Get(RunOptions.Environment), parsed.GetAll(RunOptions.Param), headers);
            if (read.TryGet(out var run, out _))
            {
                run.List.Notes.ForEach(Console.Error.WriteLine);
                var folder = Path.GetDirectoryName(Path.GetFullPath(source.Name))!;
                var environments = parsed.GetAll(RunOptions.Environment).ToList();
                string[] plans = ["orca.json", .. environments.Select(name => $"orca.{name}.json")];
                return run with
                {
                    Notices =
                    [
                        .. plans.SelectMany(plan => PlanLayer.WarnOfUnused(folder, plan, "Use --threshold.")),
                        .. environments.Select(name => new PlanLayer($"the environment {name}", "{}") { IsEnvironment = true }),
                    ],
                    ExpectsGraphQlErrors = parsed.IsOff(FailOnGraphQlErrors),
                };
            }

            return read;
        }
        catch (FormatException e)
        {
            return new Problem(e.Message);
        }
    }

    /// <summary>Reads a .http file. Each parameter is written as <c>name=value</c>, and replaces a variable.</summary>
    public static Outcome<RequestRun> ReadFile(
        HttpFile file, string? environment, IEnumerable<string> parameters, params HeaderTemplate[] headers)
    {
        // The HTTP settings read the password of a client certificate.
        var variables = parameters.Select(pair => pair.Split('=', 2)).Where(pair => pair[0] != TlsFiles.PasswordParameter)
            .GroupBy(pair => pair[0]).ToDictionary(same => same.Key, same => same.Last()[1]);
        return file.Read(environment, variables, headers).TryGet(out var list, out var problems)
            ? new RequestRun(Path.GetFileNameWithoutExtension(file.FileName) is { Length: > 0 } name ? name : Scenario, list)
            : problems;
    }

    /// <summary>The baseline of a URL can be a whole URL too. Its request keeps the name of the other, so that they are compared.</summary>
    public RunSpec? Retarget(RunSpec spec, Uri address)
    {
        if (!IsUrl || address.PathAndQuery == "/" || spec.Plan.Target!.AbsolutePath != "/")
        {
            return null;
        }

        var request = RequestCodec.Encode([List.Requests[0] with { Url = [new(PartKind.Text, address.PathAndQuery)] }]);
        return spec with { Plan = spec.Plan with { Target = new(address, "/") }, Requests = request };
    }

    public Outcome<RunPlan> BuildPlan(OrcaOptions options) =>
        BuildSpec(options).TryGet(out var spec, out var problems) ? spec.Plan : problems;

    public Outcome<RunSpec> BuildSpec(OrcaOptions options, int? drones = null)
    {
        var builder = new RunPlanBuilder(Redaction.ForDisplay(Name)).Quorum(drones ?? 1).Scenario(Scenario, Load.Rate(10).For(seconds: 10));

        // A service that Orca starts replaces the server.
        if ((List.Target ?? (options.Service is null ? null : "http://localhost")) is { } target)
        {
            builder.Target(target);
        }

        if (List.Http is { } http)
        {
            builder.Http(http);
        }

        if (List.CertificatePassword is { } password)
        {
            builder.Parameter(TlsFiles.PasswordParameter, password);
        }

        builder.Parameter(PlanFingerprint.RequestsParameter, PlanFingerprint.Hash(List.Requests.Select(request => request.Name)));
        var requests = RequestCodec.Encode([.. List.Requests], List.Columns);
        if (requests.Json.Length > RequestSet.MaxLength)
        {
            return new Problem(RequestFiles.TooLarge);
        }

        if (!ConfiguredRun.ReadOverrides(options).TryGet(out var overrides, out var problems)
            || !builder.Build([.. Notices, .. overrides]).TryGet(out var plan, out problems))
        {
            return problems;
        }

        if (ExpectsGraphQlErrors && plan.Scenarios is [var only])
        {
            plan = plan with { Scenarios = [only with { Http = only.Http with { Expect = only.Http.Expect.Add(StatusSet.GraphQl) } }] };
        }

        plan = plan with
        {
            Package = new(BuiltInPackage.Id, OrcaVersion.Number),
            Kind = IsUrl ? TestKind.Url : TestKind.HttpFile,
            Titles = [.. List.Titles],
        };
        return FindProblem(plan) is { } problem
            ? problem
            : new RunSpec(plan) { Requests = requests, RequestsHash = RequestsHash.Of(List.Requests) };
    }

    private Problem? FindProblem(RunPlan plan) => plan.Scenarios[0].Http switch
    {
        { Auth: { User: null, Accounts: null, Scheme: not AuthScheme.OAuth2 } } when IsUrl =>
            new("The login has no account.") { Advice = "Add --account name:password, and leave them out of the URL." },
        { RenewsLogin: true } when LoginToken.Find(List.Requests) is null =>
            new("'--renew-login' finds no token: no request sends a value from --login in a header.")
            {
                Advice = "Add --login login.http, and a header such as 'Authorization: Bearer {{login.response.body.$.accessToken}}'.",
            },
        _ when plan.Target is not { Scheme: "http" or "https" } =>
            new("The first request has no HTTP server.") { Advice = "Write its whole address, or add --target https://localhost:5001." },
        _ => null,
    };

    public Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct) =>
        Task.FromResult(Prepare(options, drones));

    private Outcome<PreparedRun> Prepare(OrcaOptions options, int? drones)
    {
        if ((drones is null || options.Isolation == TestIsolation.Process)
            && List.Requests.SelectMany(request => request.Body).FirstOrDefault(part => part.Kind == PartKind.File) is { } file)
        {
            return new Problem($"With {Path.GetFileName(file.Text)}, the files exceed the 1 MiB that drones in other processes can get.")
            {
                Advice = "Use 'orca run' without --redis, or send the file from a load.cs, out of its folder 'data'.",
            };
        }

        if (!BuildSpec(options, drones).TryGet(out var spec, out var problems))
        {
            return problems;
        }

        // Only the program that 'orca new' writes could give each user an account.
        var plan = spec.Plan;
        if (plan.Scenarios[0].Http.Auth is { Scheme: <= AuthScheme.Negotiate and not AuthScheme.None, User: null, Accounts: null })
        {
            return new Problem("The login has no account.") { Advice = "Add --account name:password." };
        }

        var seed = plan.Seed ?? RandomNumberGenerator.GetInt32(int.MaxValue);
        plan = options.Service is null ? plan : WarnOfOtherServers(plan);
        return new PreparedRun(spec with { Plan = plan with { Seed = seed } }, BuiltInPackage.CreateLock(), [.. WarnOfNamesakes(plan)]);
    }

    // A server on this machine may be an old instance of the service, or the address that the user wanted to replace.
    private RunPlan WarnOfOtherServers(RunPlan plan)
    {
        if (List.OtherServers.Count == 0)
        {
            return plan;
        }

        var others = Phrases.List(List.OtherServers.Select(server => server.GetLeftPart(UriPartial.Authority)));
        var first = List.Target is null ? "" : $", {List.Target}";
        var text = $"The service replaces only the first request's server{first}, so requests to {others} don't reach it.";
        return List.OtherServers.Any(server => server.IsLoopback)
            ? plan with { IgnoredInput = Phrases.Join(plan.IgnoredInput, text) }
            : plan with { Warnings = plan.Warnings.Add(text) };
    }

    private IEnumerable<string> WarnOfNamesakes(RunPlan plan) =>
        from threshold in plan.Thresholds
        let second = $"{threshold.Step} (2)"
        where List.Titles.Contains(threshold.Step ?? "") && List.Titles.Contains(second)
            && !plan.Thresholds.Any(other => other.Step == second)
        select $"'{threshold.Text}' covers only the first request with that title. The next is '{second}', so give each its own title.";

    private static RequestRun ReadUrl(string url, HeaderTemplate[] headers, ParseResult parsed)
    {
        var body = parsed.Get(Body) switch
        {
            null => null,
            ['@', .. var file] => RequestFiles.ReadBody(file, RequestFiles.MaxSize),
            var text => new RequestPart(PartKind.Bytes) { Bytes = Encoding.UTF8.GetBytes(text) },
        };
        var start = body is null ? "" : ReadStart(body);
        if (body is not null && RequestList.Find(headers, "Content-Type") is null)
        {
            headers = [.. headers, new("Content-Type", [new(PartKind.Text, GuessType(start.TrimStart('\uFEFF').Trim()))])];
        }

        var list = new RequestList();
        list.Add(new("", parsed.Get(Method)?.ToUpperInvariant() ?? (body is null ? "GET" : "POST"), [new(PartKind.Text, url)], headers, body is null ? [] : [body]));
        return new(new Uri(list.Target!).Host, list, IsUrl: true)
        {
            ExpectsGraphQlErrors = parsed.IsOff(FailOnGraphQlErrors),
            Notices = Variable().IsMatch($"{url} {(IsBinary(start) ? "" : start)} {string.Join(' ', parsed.GetAll(Header))}")
                ? [new("command line", "{}") { Warning = "A run of a URL sends {{…}} as it is. To fill in variables, use a .http file." }]
                : [],
        };
    }

    // The start of a large file can end inside a character.
    private static string ReadStart(RequestPart body) =>
        UploadFile.Of(body) is { } large ? Encoding.UTF8.GetString(large.Start)[..^1] : RequestParts.AsText(body).Text;

    private static bool IsBinary(string body) => body.AsSpan().ContainsAny('\0', '\uFFFD');

    private static string GuessType(string body) => body switch
    {
        _ when IsBinary(body) => "application/octet-stream",
        ['{' or '[', ..] => "application/json",
        ['<', ..] => "application/xml",
        _ => Form().IsMatch(body) ? "application/x-www-form-urlencoded" : "text/plain; charset=utf-8",
    };

    [GeneratedRegex(@"^[\w.%\[\]-]+=")]
    private static partial Regex Form();

    [GeneratedRegex(@"\{\{ ?[$\w]")]
    private static partial Regex Variable();

}
