using System.Globalization;
using System.Net.Sockets;
using Orca.Measurement;
using Orca.Results.Text;

namespace Orca.Results.Facts;

/// <summary>Explains why iterations or requests of a scenario failed.</summary>
/// <param name="What">The cause, such as <c>localhost:5080 refused connections</c>. For a failure of the test itself, how it failed.</param>
/// <param name="Advice">What to do about it.</param>
internal sealed record FailureCause(string What, Advice Advice)
{
    public static readonly Advice CheckForCrash = new("check-for-crash", "Check the target's log: it may have crashed or restarted.");

    private const string GrpcError = "RpcException";
    private const string WaitLonger = "Check the target's log, or wait longer after the load with --set grace=TIME.";

    private static readonly Advice CheckLog = new("check-log", "Check the target's log.");
    private static readonly Advice ProxyAdvice =
        new("check-proxy", "Check the proxy and its password, or send directly with --set http.proxy=none.");
    private static readonly Advice VersionAdvice =
        new("check-http-version", "Check that the target supports this HTTP version, or use --set http.version=1.1.");
    private static readonly Advice TrustAdvice = new("trust-certificate",
        "Put your root CA into the folder 'data', and add --set http.trust=FILE. To accept any certificate, add --set http.trust=any.");
    private static readonly Advice CertificateAdvice =
        new("set-certificate", "Set http.certificate to one that the target trusts, and http.certificateKey if its key is a separate file.")
        {
            WithoutCode = "Put a certificate that the target trusts into the folder 'data', and add --set http.certificate=FILE. "
                + "If its key is separate, also add --set http.certificateKey=FILE.",
        };
    private static readonly string[] AdviceOnSettings =
        ["trust-certificate", "set-certificate", "check-tls", "check-proxy", "check-http-version"];
    private static readonly Advice OwnSettingsAdvice = new("share-handler",
        "The plan's settings don't apply to other clients. Set up that client, or give it the handler context.SharedHttpHandler.");
    private static readonly Advice NoRowsAdvice =
        new("provide-rows", "Provide a row for each call of the feed, or use Circular or Random.");
    private static readonly Advice RedirectAdvice =
        new(Advice.RunOnce, "Run it with --once to see each redirect, and check the login and its cookies.")
        {
            Rest = new("check-cookies", "Check the login and its cookies."),
        };

    /// <summary>The endpoint of the failed requests, or their host if they didn't get as far. Else the step that failed, if any.</summary>
    public string Where { get; init; } = "";

    /// <summary>The status or error kind of the failed requests; empty if the test itself failed.</summary>
    public string Kind { get; init; } = "";

    /// <summary>The first failed request, or null if the test itself failed.</summary>
    public FailedRequest? Request { get; init; }

    /// <summary>The number of failures with this cause.</summary>
    public required long Count { get; init; }

    /// <summary>Whether a unique feed had no rows left, which is a limit of the test.</summary>
    public bool IsOutOfRows { get; init; }

    /// <summary>Whether every request of the step was answered with the same status code.</summary>
    public bool IsOnlyResponse { get; init; }

    /// <summary>Explains the most frequent failure among some of a scenario's requests, or its cause; null if none failed.</summary>
    public static FailureCause? FindAmong(List<HttpMeasurement> requests, ScenarioMeasurement work) => requests
        .SelectMany(http => ErrorStatistics.Create(http.Errors).Select(error => (Http: http, Error: error)))
        .Where(found => found.Error.Kind != HttpMeasurement.Interrupted && !LimitKind.Contains(found.Error.Kind))
        .OrderByDescending(found => found.Error.Count).ThenBy(found => found.Error.Sample, StringComparer.Ordinal)
        .Select(found => FirstFailure.Before(work, requests, found.Http, found.Error.Kind) ?? found)
        .Select(found => FromRequest(found.Http, found.Error, isDown: requests.TrueForAll(http => http.Failed == http.Requests), work)).FirstOrDefault();

    /// <summary>Says, for the middle of a sentence, why a drone got no connection.</summary>
    public static string WhyNoConnection(string? kind, string detail, Uri? target)
    {
        var host = target?.Authority ?? "the target";
        var why = kind switch
        {
            "HttpRequestException.NameResolutionError" when target is not null => $"the host name '{target.Host}' is unknown there",
            "HttpRequestException.SecureConnectionError" => ExplainCertificate(Sentence(detail), host),
            nameof(TimeoutException) => $"{host} didn't respond",
            _ => Sentence(detail) is [_, ..] text ? text : $"{host} can't be reached",
        };
        return why.StartsWith("The ", StringComparison.Ordinal) ? $"t{why[1..]}" : why;
    }

    /// <summary>Finds when iterations began to fail, unless they could have passed by chance before.</summary>
    public static (TimeSpan? From, TimeSpan? To) Since(RunOutcome run, List<int> scenarios)
    {
        var intervals = run.Series.Closed.Where(interval => !interval.Correction && interval.From >= run.Plan.WarmUp)
            .Select(interval => (interval.From, interval.To, Failed: scenarios.Sum(scenario => interval.Scenarios[scenario].Failed), Ok: scenarios.Sum(scenario => interval.Scenarios[scenario].Ok)))
            .Where(interval => interval.Failed + interval.Ok > 0).ToList();
        var (first, last) = (intervals.FindIndex(interval => interval.Failed > 0), intervals.FindLastIndex(interval => interval.Failed > 0));
        if (first <= 0)
        {
            return default;
        }

        var failing = intervals[first..(last + 1)];
        var passes = (double)failing.Sum(interval => interval.Ok) / failing.Sum(interval => interval.Ok + interval.Failed);
        if (!IsNoChance(intervals[..first]))
        {
            return default;
        }

        return (intervals[first].From, IsNoChance(intervals[(last + 1)..]) ? intervals[last].To : null);

        bool IsNoChance(List<(TimeSpan From, TimeSpan To, long Failed, long Ok)> passed) => Math.Pow(passes, passed.Sum(interval => interval.Ok)) < 0.001;
    }

    /// <summary>Explains some errors by the requests of some steps, or else by the test.</summary>
    public static FailureCause Find(Dictionary<string, ErrorCount> errors, IEnumerable<StepMeasurement> steps, long failed, bool isDown,
        ScenarioMeasurement? work = null)
    {
        var thrown = ErrorStatistics.Create(errors).FirstOrDefault();
        if (thrown?.Kind == DroneDelays.NoRowLeft)
        {
            return new("The test ran out of unique rows", NoRowsAdvice) { Count = thrown.Count, IsOutOfRows = true };
        }

        if (thrown?.Kind == ListenerMeasurement.ConnectionLost)
        {
            return new("with a lost connection", CheckForCrash) { Count = thrown.Count };
        }

        var facts = thrown is null ? default : errors[thrown.Kind].Facts;
        var isRequest = thrown is null || HttpMeasurement.IsOfRequest(thrown.Kind);

        var inSteps = from step in steps
                      where step.Http is not null
                      from error in ErrorStatistics.Create(step.Http!.Errors)
                      where isRequest || !WasSurvived(step, error.Kind)
                      select (Http: step.Http!, Error: error, HasThrown: HasThrown(step), HasFailed: step.Failed > 0);

        // A test can ask for a status on purpose, so prefer the one that the iterations' error names, and steps that failed.
        var candidates = (from one in inSteps
                          let kind = one.Error.Kind
                          where kind == HttpMeasurement.Interrupted ? thrown is null : isRequest || MayCauseException(kind)
                          orderby HasFailedIterations(kind) descending, one.HasThrown descending,
                              one.HasFailed descending, one.Error.Count descending
                          select one).ToList();
        var requests = steps.Select(step => step.Http).OfType<HttpMeasurement>();

        var failedStep = work?.Steps.Where(step => work.Steps.Count > 1 && HasThrown(step.Value))
            .OrderByDescending(step => (step.Value.Errors[thrown!.Kind].Count, work.PathOf(step.Key).Count)).FirstOrDefault().Key;
        var inStep = failedStep is null ? "" : $"in step '{failedStep}' ";

        // If most failures had no failed request, the test itself failed.
        return candidates is [var first, ..] && (HasFailedIterations(first.Error.Kind) || first.Error.Count * 2 >= failed)
            ? WithEarlier(FromRequest(first.Http, first.Error, isDown, work), first.Http)
            : new(thrown is null ? "for a reason that wasn't recorded" : inStep + FromTest(thrown.Kind, facts),
                new(Advice.RunOnce, "Run it with --once to see each step."))
            {
                Count = thrown?.Count ?? failed,
                Where = failedStep ?? "",
            };

        // The iteration went on after the earlier failure, whose response says what is wrong.
        FailureCause WithEarlier(FailureCause cause, HttpMeasurement http) =>
            work is not null && HttpMeasurement.IsRejection(cause.Kind)
            && FirstFailure.Before(work, requests, http, cause.Kind) is var (before, error)
            && HttpMeasurement.IsStatus(error.Kind) && FromRequest(before, error, isDown, work) is var earlier
                ? cause with { What = $"{earlier.What}, and then {cause.What}", Request = earlier.Request, Advice = earlier.Advice }
                : cause;

        // The commonest status can be spread over many steps, so that another one explains more.
        bool HasFailedIterations(string kind) =>
            Names(thrown, facts, kind) || (IsStatusError(thrown?.Kind) && errors.ContainsKey(HttpMeasurement.StatusPrefix + kind));

        // An SDK's exception for a refusal says less than the response. That of a form or a check of the test says more.
        static bool MayCauseException(string kind) => kind is "401" or "403" or "429" || !HttpMeasurement.IsRejection(kind);

        static bool IsStatusError(string? kind) => kind?.StartsWith(HttpMeasurement.StatusPrefix, StringComparison.Ordinal) == true;

        bool HasThrown(StepMeasurement step) => thrown is not null && 2 * step.Errors.GetValueOrDefault(thrown.Kind)?.Count >= thrown.Count;

        // If the iterations' exception came from elsewhere, the test has caught that of this request. A status fails them by itself.
        bool WasSurvived(StepMeasurement step, string kind) => !HttpMeasurement.IsStatus(kind) && !step.Errors.ContainsKey(thrown!.Kind)
            && (step.Ok + step.Failed > 0 || steps.Any(HasThrown));
    }

    /// <summary>Whether the error of an iteration is that of a failed request of one kind.</summary>
    private static bool Names(ErrorStatistics? thrown, ErrorFacts facts, string kind) => thrown is not null
        && (thrown.Kind == kind || thrown.Kind == HttpMeasurement.StatusPrefix + kind || thrown.Kind == kind.Replace(GrpcStatus.Prefix, GrpcError + ".", StringComparison.Ordinal)
            || (HttpMeasurement.IsOfRequest(thrown.Kind) && facts.Cause == kind));

    /// <summary>Names the endpoints behind a count of failures; null if the example's address says it, or if they aren't known.</summary>
    private static string? NameEndpoints(ScenarioMeasurement? work, ErrorStatistics failed, string example)
    {
        if (work is null || !example.EndsWith('…'))
        {
            return null;
        }

        var names = (from endpoint in work.Endpoints.OrderBy(endpoint => endpoint.Key, StringComparer.Ordinal)
                     let error = endpoint.Value.Http.Errors.GetValueOrDefault(failed.Kind)
                     where endpoint.Key != NameTable.OtherName && error is { Count: > 0 }
                     where error.Facts.Request?.Contains(example[..^1], StringComparison.Ordinal) == true
                     orderby error.Count descending
                     select endpoint.Key).ToList();
        return names.Count switch
        {
            0 => null,
            <= 2 => string.Join(" and ", names),
            _ => $"{names[0]} and {names.Count - 1} other endpoints",
        };
    }

    private static string FromTest(string kind, ErrorFacts facts)
    {
        var at = facts.Place is null ? "" : $"at {facts.Place} ";
        return $"{at}with {kind}{(string.IsNullOrEmpty(facts.Message) ? "" : $": {Sentence(facts.Message)}")}";
    }

    /// <summary>Returns text for the middle of a sentence.</summary>
    private static string Sentence(string text) => Column.OneLine(text).TrimEnd('.', ' ');

    private static FailureCause FromRequest(HttpMeasurement http, ErrorStatistics error, bool isDown, ScenarioMeasurement? work)
    {
        var facts = http.Errors[error.Kind].Facts;
        var (line, detail) = (facts.Request ?? "", facts.Message ?? "");
        var (method, address) = line.Contains(' ', StringComparison.Ordinal) ? Split(line, ' ') : ("", line);
        var hasSeveralHosts = address.EndsWith("//…", StringComparison.Ordinal);
        var uri = !hasSeveralHosts && Uri.TryCreate(address, UriKind.Absolute, out var parsed) ? parsed : null;
        var host = uri?.Authority ?? "The target";

        // If the failed requests share no path, only their host is known.
        var path = uri is null ? "" : Uri.UnescapeDataString(uri.AbsolutePath);
        var ofOthers = work?.OtherClients.FirstOrDefault(row => row.Value.Http == http).Key;
        var request = (ofOthers == NameTable.OtherName ? null : ofOthers)
            ?? NameEndpoints(work, error, line) ?? (path is "" or "/…" ? host : $"{method} {path}".TrimStart());
        int? status = int.TryParse(error.Kind, CultureInfo.InvariantCulture, out var code) ? code : null;
        var (what, advice) = HttpMeasurement.IsStatus(error.Kind)
            ? ($"{request} returned {error.Kind}", Advise(error.Kind))
            : ExplainAlert(detail, host) ?? Explain(error.Kind, facts.Cause, Sentence(detail), request, host, uri?.Host ?? host, isDown);
        return new(what, facts.Cause == ErrorFacts.OtherClient && AdviceOnSettings.Contains(advice.Code) ? OwnSettingsAdvice : advice)
        {
            Request = line.Length > 0 ? new(line, status, detail) : null,
            Kind = error.Kind,
            Where = IsOfHost(error.Kind, facts.Cause) ? host : request,
            Count = error.Count,
            IsOnlyResponse = HttpMeasurement.IsStatus(error.Kind) && error.Count == http.Requests,
        };
    }

    private static bool IsOfHost(string kind, string? cause) =>
        HttpMeasurement.IsUnreachable(kind) || (kind == HttpMeasurement.ResponseEnded && cause != ErrorFacts.AfterHeaders);

    private static (string Head, string Tail) Split(string text, char at) =>
        text.IndexOf(at, StringComparison.Ordinal) is >= 0 and var index ? (text[..index], text[(index + 1)..]) : (text, "");

    private static Advice Advise(string status) => status switch
    {
        "401" or "403" or "grpc:Unauthenticated" or "grpc:PermissionDenied" =>
            new(Advice.CheckLogin, "Check the login or the token that the test sends.")
            {
                WithoutCode = "Check the login. To send a token, add -H \"Authorization: Bearer TOKEN\". To get one, add --auth oauth2.",
                ForFile = "Check the login or the token that the file sends. To log each user in once, add --login FILE.",
            },
        "404" or "grpc:Unimplemented" => new("check-path", "Check the target's address and the path in the test.")
        {
            WithoutCode = "Check the URL.",
            ForFile = "Check the address of that request in the file.",
        },
        "407" => ProxyAdvice,
        "429" or "grpc:ResourceExhausted" => new("raise-rate-limit", "The target limits requests: raise its limit, or lower the load."),
        ['4', _, _] or "grpc:InvalidArgument" or "grpc:NotFound" or "grpc:AlreadyExists" or "grpc:FailedPrecondition" or "grpc:OutOfRange" =>
            new("check-request", "Check what the test sends.")
            {
                WithoutCode = "Check the URL, --method, --header, and --body.",
                ForFile = "Check that request in the file.",
            },
        _ => CheckLog,
    };

    private static (string What, Advice Advice) Explain(string kind, string? cause, string detail, string request, string host, string hostName, bool isDown) => kind switch
    {
        "HttpRequestException.ConnectionError" when cause == nameof(SocketError.ConnectionRefused) =>
            ($"{host} refused connections", isDown ? new(Advice.StartTarget, "Start the target, or correct its address.") : CheckForCrash),
        "HttpRequestException.ConnectionError" => ($"{host} can't be reached ({detail})",
            new("check-network", "Check the target's address, the network, and firewalls.")),
        HttpMeasurement.UnreachableProxy => ($"The proxy for {host} can't be reached ({detail})", ProxyAdvice),
        HttpMeasurement.NoTunnel when cause is ['5', _, _] =>
            ($"The proxy couldn't reach {host}", new("check-network", "Check the target's address, and the logs of proxy and target.")),
        HttpMeasurement.NoTunnel => ($"The proxy opened no connection to {host} ({detail})", ProxyAdvice),
        "HttpRequestException.NameResolutionError" => ($"The host name '{hostName}' is unknown",
            new("check-dns", "Correct the target's address, or check DNS.")),
        "HttpRequestException.SecureConnectionError" => (ExplainCertificate(detail, host), TrustAdvice),
        HttpMeasurement.ResponseEnded when cause == ErrorFacts.AfterHeaders =>
            ($"{request} broke off in the middle of its response", CheckLog),
        HttpMeasurement.ResponseEnded => ($"{host} closed connections without a response", CheckLog),
        HttpMeasurement.KeepAlive => ($"{host} closed idle keep-alive connections just as {request} was sent",
            new("raise-keep-alive", "Orca can't safely send such a request again. Raise the target's keep-alive timeout, or let it send a Keep-Alive header.")),
        HttpMeasurement.UndecodableBody => ($"{request} returned a body that can't be decoded ({detail})",
            new("check-encoding", "Check the Content-Encoding that the target sends.")),
        HttpMeasurement.BodyTooLarge => ($"{request} returned a body that is too large to keep in memory",
            new("read-as-stream", "Read it as a stream, for example with GetStreamAsync.")
            {
                WithoutCode = "Request less, or let no handler and no later request read this body.",
            }),
        HttpMeasurement.GraphQl => ($"{request} returned a GraphQL error ({detail})",
            new("check-query", "Check the query, its variables, and the login.")),
        HttpMeasurement.TooManyRedirects => ($"{request} redirected without end", RedirectAdvice),
        nameof(TimeoutException) when cause == ErrorFacts.NotAwaited => ($"{request}, which no iteration awaited, gave {detail}",
            new("await-or-raise-grace", "Await the request, or raise the plan's grace period, 'grace'.") { WithoutCode = WaitLonger }),
        nameof(TimeoutException) => ($"{request} gave {detail}",
            new("speed-up-or-raise-timeout", "Make the target faster, lower the load, or raise the timeout.")
            {
                WithoutCode = "Make the target faster, lower the load, or raise the timeout with --set http.timeout=TIME.",
                ForFile = "Make the target faster, lower the load, or add the line '# @timeout SECONDS' above the request.",
            }),
        HttpMeasurement.Interrupted => ($"{request} gave {detail}",
            new("check-log-or-raise-grace", "Check the target's log, or raise the plan's grace period, 'grace'.")
            {
                WithoutCode = WaitLonger,
            }),
        _ => ($"{request} failed with {kind}: {detail}", IsOfHttpVersion(kind, isDown) ? VersionAdvice : CheckLog),
    };

    // Without TLS, no version is negotiated, so a server that has only HTTP/1.1 seems to send invalid data.
    private static bool IsOfHttpVersion(string kind, bool isDown) =>
        kind == "HttpRequestException.VersionNegotiationError" || (kind == "HttpRequestException.HttpProtocolError" && isDown);

    // .NET has no code for a TLS alert. These are OpenSSL's names, which it never translates.
    private static (string What, Advice Advice)? ExplainAlert(string detail, string host) => detail.Split(" alert ") switch
    {
        [_, "certificate required"] => ($"{host} requires a client certificate", CertificateAdvice),
        [_, "bad certificate" or "unknown ca" or "unsupported certificate" or "certificate unknown" or "certificate expired"
            or "certificate revoked"] parts => ($"{host} accepted no client certificate ({parts[1]})", CertificateAdvice),
        [_, "handshake failure"] => ($"{host} ended the TLS handshake",
            new("check-tls", "If the target requires a client certificate, set http.certificate. Otherwise, check its TLS settings.")
            {
                WithoutCode = "If the target requires a client certificate, put one into the folder 'data', "
                    + "and add --set http.certificate=FILE. Otherwise, check its TLS settings.",
            }),
        _ => null,
    };

    private static string ExplainCertificate(string detail, string host) =>
        detail.Contains("UntrustedRoot", StringComparison.Ordinal) ? $"The certificate of {host} is self-signed, or its CA is unknown"
        : detail.Contains("PartialChain", StringComparison.Ordinal)
            ? $"The certificate of {host} lacks an intermediate, or its root CA is unknown"
        : detail.Contains("NameMismatch", StringComparison.Ordinal) ? $"The certificate of {host} is for another host name"
        : detail.Contains("NotTimeValid", StringComparison.Ordinal) ? $"The certificate of {host} has expired"
        : $"{host} failed to set up TLS ({detail})";
}
