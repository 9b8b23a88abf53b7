using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Orca.Execution.Connections;
using Orca.Execution.Requests;
using Orca.Hosting.Sources;
using Orca.Plans;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes a load.cs that sends the same requests as <see cref="RequestsTest"/>. Private values become secrets, so the file doesn't contain them.</summary>
internal sealed class ProgramWriter(IReadOnlyList<RequestTemplate> requests, RunPlan plan)
{
    private const string PasswordSecret = "accountPassword";
    private const string Values = "Dictionary<string, JsonNode?>";

    private const string UploadClass = """

        // A body of bytes and files. It reads the files while it is sent.
        sealed class Upload(params object[] pieces) : HttpContent
        {
            protected override Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context) =>
                SerializeToStreamAsync(stream, context, CancellationToken.None);

            protected override async Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context, CancellationToken ct)
            {
                foreach (var piece in pieces)
                {
                    await using var source = Open(piece);
                    await source.CopyToAsync(stream, ct);
                }
            }

            protected override bool TryComputeLength(out long length)
            {
                length = pieces.Sum(piece => { using var source = Open(piece); return source.Length; });
                return true;
            }

            static Stream Open(object piece) => piece is FileInfo file ? file.OpenRead() : new MemoryStream((byte[])piece);
        }

        """;

    private readonly RequestPart[] _parts = [.. requests.SelectMany(request => request.GetParts())];
    private readonly List<(int? Request, PartKind Kind, string Text)> _found = [];
    private readonly ProgramText _code = new();

    /// <summary>Gets the names of the secrets that the program needs.</summary>
    public IEnumerable<string> Secrets => Http.Auth?.Password is null ? Parameters : Parameters.Append(PasswordSecret);

    private HttpSettings Http => plan.Scenarios[0].Http;

    private IEnumerable<string> Parameters => _parts.Where(part => part.Secret is not null).Select(NameSecret)
        .Union(plan.Parameters.Keys.Where(key => key == TlsFiles.PasswordParameter));

    public string Write()
    {
        var code = string.Join('\n', [
            "await LoadTest.Create(args)",
            $"    .Target({Quote(plan.Target!.AbsoluteUri)})",
            .. Parameters.Select(name =>
                $"    .Plan(plan => plan.Secret({Quote(name)}, {Quote(name)})) // From the environment variable Orca__Secrets__{name}."),
            .. Indent(WriteConnection(Http)),
            .. Indent(WriteScenario()),
            .. plan.Thresholds.Select(threshold => $"    .Threshold({Quote(threshold.Text)})"),
            "    .RunAsync();",
            .. _code.Functions.Select(function => $"\n{function}"),
            _parts.Any(part => part.Kind == PartKind.File) ? UploadClass.ReplaceLineEndings("\n") : ""]);
        return string.Join(
            '\n', [$"#:sdk Orca.Sdk@{OrcaVersion.Number}", .. FindNamespaces(code).Select(name => $"using {name};"), "", code]);
    }

    private static IEnumerable<string> WriteConnection(HttpSettings http)
    {
        List<string> settings = [];
        if (http.Auth is { } auth)
        {
            var account = auth.User is { } user
                ? $"User = {Quote(user)}, PasswordSecret = {Quote(PasswordSecret)}"
                : $"Accounts = {Quote(auth.Accounts!)}";
            settings.Add($"Auth = new(Orca.Plans.AuthScheme.{auth.Scheme}) {{ {account} }},");
        }

        (string Name, string? Path)[] files =
        [
            (nameof(http.UnixSocket), http.UnixSocket),
            (nameof(http.Trust), http.Trust == HttpSettings.TrustMachine ? null : http.Trust),
            (nameof(http.Certificate), http.Certificate),
            (nameof(http.CertificateKey), http.CertificateKey),
        ];
        settings.AddRange(files.Where(file => file.Path is not null).Select(file => $"{file.Name} = {Quote(file.Path!)},"));
        if (http.Resolve is [_, ..])
        {
            settings.Add($"Resolve = [{string.Join(", ", http.Resolve.Select(Quote))}],");
        }

        return settings is [] ? [] : Block(settings, "}))").Prepend(".Plan(plan => plan.Http(new()");
    }

    public static string WriteLoad(RunPlan plan)
    {
        var time = $".For(seconds: {ValueText.Format(plan.Duration.TotalSeconds)})";
        return plan.Scenarios[0].Load[0] switch
        {
            RateStage { Iterations: { } iterations } stage => $"Load.Rate({Write(stage.From)}, iterations: {iterations})",
            RateStage(var rate, _, _) => $"Load.Rate({Write(rate)}){time}",
            UsersStage(var users, _, _) => $"Load.Users({users}){time}",
            IterationsStage(var iterations, var users, _) => $"Load.Iterations({iterations}, users: {users}){time}",
            var other => throw new InvalidOperationException($"No option creates {other}."),
        };

        static string Write(decimal rate) => rate.ToString("0.######", CultureInfo.InvariantCulture) + (decimal.IsInteger(rate) ? "" : "m");
    }

    private IEnumerable<string> WriteScenario()
    {
        var head = $".Scenario({Quote(RequestRun.Scenario)}, {WriteLoad(plan)}, async (user, ct) =>";
        if (requests.Any(request => request.IsLogin))
        {
            return
            [
                head,
                .. Block([$"var values = new {Values}();", .. WriteSteps(isLogin: true), "return values;"], "},"),
                "async (user, values, ct) =>",
                .. Block(WriteSteps(isLogin: false), "})"),
            ];
        }

        var hasValues = requests.Any(request => request.Reads(Operation.Captured)
            || HandlerAction.Flatten(request.Handler).Any(action => action.Kind == ActionKind.Capture));
        string[] values = hasValues ? [$"var values = ({Values})(user.State ??= new {Values}());"] : [];
        return [head, .. Block([.. values, .. WriteSteps(isLogin: false)], "})")];
    }

    private IEnumerable<string> WriteSteps(bool isLogin) =>
        requests.SelectMany((request, i) => request.IsLogin == isLogin ? WriteStep(request, i).Prepend("") : []).Skip(1);

    private IEnumerable<string> WriteStep(RequestTemplate request, int index)
    {
        var wanted = _parts.Where(part => part.Request == index).DistinctBy(part => (part.Kind, part.Text)).ToList();
        var usesStep = request is not { Expected: null, Timeout: null }
            || HandlerAction.Flatten(request.Handler).Any(action => action.Kind == ActionKind.Assert);
        var result = wanted.Count > 0 ? $"using var response{index + 1} = " : "";
        return
        [
            $"{result}await user.StepAsync({Quote(request.Name)}, async {(usesStep ? "(step, ct)" : "ct")} =>",
            .. Block([.. WriteRequest(request), .. WriteSending(request, isKept: wanted.Count > 0)], "});"),
            .. WriteFinding(wanted, index + 1),
        ];
    }

    private IEnumerable<string> WriteRequest(RequestTemplate request)
    {
        foreach (var part in request.GetParts().Where(part => part.Shared > 0).DistinctBy(part => part.Shared))
        {
            yield return $"var shared{part.Shared} = {WriteValue(part)};";
        }

        var method = request.Method is "GET" or "POST" or "PUT" or "PATCH" or "DELETE" or "HEAD" or "OPTIONS"
            ? $"HttpMethod.{request.Method[0]}{request.Method[1..].ToLowerInvariant()}"
            : $"new HttpMethod({Quote(request.Method)})";
        var arguments = $"({method}, {WriteText(MakeRelative(request.Url))})";
        string?[] options =
            [request.IgnoresRedirects ? "FollowsRedirects = false" : null, request.IgnoresCookies ? "UsesCookies = false" : null];
        yield return string.Join(", ", options.OfType<string>()) is { Length: > 0 } set
            ? $"using var request = new UserRequest{arguments} {{ {set} }};"
            : $"using var request = new HttpRequestMessage{arguments};";
        if (request.GetVersion() is var (version, policy))
        {
            yield return $"(request.Version, request.VersionPolicy) = (new({version.Major}, {version.Minor}), HttpVersionPolicy.{policy});";
        }

        if (request.Body.Any(part => part.Kind == PartKind.File))
        {
            var pieces =
                request.Body.Select(part => part.Kind == PartKind.File ? $"new FileInfo({Quote(part.Text)})" : WriteBytes([part]));
            yield return $"request.Content = new Upload({string.Join(", ", pieces)});";
        }
        else if (request.Body.Length > 0 || request.Headers.Any(header => IsOfContent(header.Name)))
        {
            yield return $"request.Content = new ByteArrayContent({WriteBytes(request.Body)});";
        }

        foreach (var header in request.Headers)
        {
            var value = header.IsBasic ? $"\"Basic \" + Convert.ToBase64String({WriteBytes(header.Value)})" : WriteText(header.Value);
            yield return
                $"request.{(IsOfContent(header.Name) ? "Content." : "")}Headers.TryAddWithoutValidation({Quote(header.Name)}, {value});";
        }
    }

    private IEnumerable<string> WriteSending(RequestTemplate request, bool isKept)
    {
        List<string> lines = [];
        if (request.Reads(Operation.SentBody))
        {
            lines.Add("var sent = request.Content is null ? \"\" : await request.Content.ReadAsStringAsync(ct);");
        }

        if (request.Expected is { } statuses)
        {
            lines.Add($"step.Expect({string.Join(", ", statuses)});");
        }

        if (request.Timeout is { } timeout)
        {
            // A client that has sent a request rejects even the timeout that it has.
            lines.Add($"var (http, timeout) = (step.Http, TimeSpan.FromMilliseconds({(long)timeout.TotalMilliseconds}));");
            lines.AddRange(["if (http.Timeout != timeout)", .. Block(["http.Timeout = timeout;"]), ""]);
        }

        lines.Add(
            $"{(isKept ? "" : "using ")}var response = await {(request.Timeout is null ? "user.Http" : "http")}.SendAsync(request, ct);");
        if (request is { IsLogin: true, Expected: null })
        {
            lines.AddRange(["if ((int)response.StatusCode >= 400)", .. Block(["response.EnsureSuccessStatusCode();"]), ""]);
        }

        lines.AddRange(new HandlerWriter(_code).Write(request));
        return isKept ? lines.Append("return response;") : lines.Take(lines.FindLastIndex(line => line.Length > 0) + 1);
    }

    // A value that is missing ends the iteration before the next request.
    private IEnumerable<string> WriteFinding(List<RequestPart> wanted, int number)
    {
        var text = $"await response{number}.Content.ReadAsStringAsync(ct)";
        if (wanted.Exists(part => part.Kind == PartKind.ResponseJson))
        {
            yield return $"var json{number} = JsonElement.Parse({text});";
        }

        foreach (var part in wanted)
        {
            _found.Add((part.Request, part.Kind, part.Text));
            var path = part.Path?.Select(step => step.Name is null ? $"[{step.Index}]" : $".GetProperty({Quote(step.Name)})");
            var check = $" ?? throw new InvalidOperationException({Quote($"The response has no {part.Text}.")})";
            var value = part.Kind switch
            {
                PartKind.ResponseBody => text,
                PartKind.ResponseJson => _code.Call(nameof(RequestValues.ReadText), $"json{number}{string.Concat(path!)}") + check,
                _ => _code.Call(
                    nameof(RequestValues.ReadHeader), $"response{number}.Headers", $"response{number}.Content", Quote(part.Text))
                    + check,
            };
            yield return $"var found{_found.Count} = {value};";
        }
    }

    // Without its first slash, a path continues the path of the target.
    private static RequestPart[] MakeRelative(RequestPart[] url) => url is [{ Kind: PartKind.Text, Secret: null, Text: ['/', .. var path] }, .. var rest]
        ? [new(PartKind.Text, path is [] or ['/', ..] || path.Contains(':') ? $"./{path}" : path), .. rest]
        : url;

    private string WriteBytes(RequestPart[] parts) => parts switch
    {
        [] => "[]",
        _ when parts.All(part => Utf8.IsValid(part.Bytes)) => $"Encoding.UTF8.GetBytes({WriteText(parts)})",
        [var binary] => $"Convert.FromBase64String(\"{Convert.ToBase64String(binary.Bytes!)}\")",
        _ => $"[{string.Join(", ", parts.Select(part => $".. {WriteBytes([part])}"))}]",
    };

    private string WriteText(RequestPart[] parts) => parts.Length == 0 ? "\"\"" : string.Join(" + ", parts.Select(part =>
    {
        var value = part.Shared > 0 ? $"shared{part.Shared}" : WriteValue(part);
        return part.Encoding switch
        {
            PartEncoding.None => value,
            PartEncoding.Percent => $"Uri.EscapeDataString({value})",
            var encoding => _code.Call($"Encode{encoding}", value),
        };
    }));

    private string WriteValue(RequestPart part) => part.Kind switch
    {
        PartKind.Text => part.Secret is null ? Quote(part.Text) : $"user.Context.Parameters[{Quote(NameSecret(part))}]!",
        PartKind.Bytes => Quote(Encoding.UTF8.GetString(part.Bytes!)),
        PartKind.Guid => "Guid.NewGuid().ToString()",
        PartKind.RandomText => $"RandomNumberGenerator.GetString({Quote(part.Text)}, {part.To})",
        PartKind.RandomInt => $"{WriteRandom(part)}.ToString(CultureInfo.InvariantCulture)",
        PartKind.RandomFloat => $"({WriteRandom(part)} / 1e6m).ToString(CultureInfo.InvariantCulture)",
        PartKind.Timestamp => $"{WriteTime(part)}.ToUnixTimeSeconds().ToString()",
        PartKind.DateTime => $"{WriteTime(part)}.ToString({Quote(part.Text)}, CultureInfo.InvariantCulture)",
        PartKind.Captured when part.Fallback is { } fallback =>
            _code.Call(nameof(RequestValues.AsText), $"values.GetValueOrDefault({Quote(part.Text)}) ?? {WriteText(fallback)}"),
        PartKind.Captured => _code.Call(nameof(RequestValues.Require), "values", Quote(part.Text)),
        _ => $"found{_found.IndexOf((part.Request, part.Kind, part.Text)) + 1}",
    };

    private static string WriteRandom(RequestPart part) =>
        $"user.Random.NextInt64({ValueText.Format(part.From)}, {ValueText.Format(part.To)})";

    private static string WriteTime(RequestPart part) => "DateTimeOffset.UtcNow"
        + (part.From == 0 ? "" : $".AddSeconds({ValueText.Format(part.From)})")
        + (part.Months == 0 ? "" : $".AddMonths({ValueText.Format(part.Months)})")
        + (part.Milliseconds == 0 ? "" : $".AddMilliseconds({ValueText.Format(part.Milliseconds)})");

    // A variable that is defined again has several values.
    private string NameSecret(RequestPart part)
    {
        var values = _parts.Where(other => other.Secret == part.Secret).Select(other => other.Unencoded ?? other.Text).Distinct().ToList();
        return string.Concat(part.Secret!.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'))
            + (values.IndexOf(part.Unencoded ?? part.Text) is > 0 and var earlier ? $"{earlier + 1}" : "");
    }

    private static bool IsOfContent(string header)
    {
        using var probe = new HttpRequestMessage();
        return !probe.Headers.TryAddWithoutValidation(header, "");
    }
}
