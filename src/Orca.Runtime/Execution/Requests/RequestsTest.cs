using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orca.Execution.Http;
using Orca.Execution.Logins;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Execution.Requests;

/// <summary>The built-in test for a URL or a .http file. An iteration sends all requests in order, each as a step.</summary>
internal class RequestsTest : ITestWithoutCode
{
    private const string MissingValue = "MissingValue";

    private readonly RequestDocument _document;
    private readonly Prepared[] _requests;
    private readonly HashSet<string> _needed;
    private readonly LoginToken? _token;
    private string? _target;
    private Uri? _origin;

    public RequestsTest(RequestSet requests)
    {
        _document = RequestCodec.Decode(requests);
        var templates = _document.Requests;
        var wanted = templates.SelectMany(request => request.GetParts()).ToLookup(part => part.Request);
        _requests = [.. templates.Select((template, index) => new Prepared(template, [.. wanted[index]]))];
        _needed = [.. _requests.SelectMany(request => request.Needed)];
        _token = LoginToken.Find(templates);
    }

    public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => SendAllAsync(user, isLogin: false);

    protected async ValueTask SendAllAsync(VirtualUser user, bool isLogin)
    {
        _origin ??= user.Context.Target;
        _target ??= user.Context.Target!.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
        var visit = new Visit(user, _document.Columns);
        foreach (var request in _requests)
        {
            if (request.Template.IsLogin != isLogin)
            {
                continue;
            }

            if (visit.FindMissing(request.Needed) is { } missing)
            {
                Fail(user, isLogin, $"No response has given '{missing}' a value, which '{request.Template.Name}' needs.");
                return;
            }

            var (name, state) = (request.Template.Name, (Test: this, request, visit));
            if (!await user.StepAsync(name, state, static (s, step, ct) => s.Test.SendAsync(s.request, s.visit, step, ct)))
            {
                return;
            }

            // The user starts without such a value, and its iterations fail. This response says why.
            if (isLogin
                && Array.Exists(request.Captured, value => _needed.Contains(value) && visit.Values.GetValueOrDefault(value) is null))
            {
                ((SimulatedUser)user).EndStartWatch(hasFailed: true);
            }
        }

        if (isLogin && _token is not null)
        {
            KeepToken((SimulatedUser)user, visit, _token);
        }
    }

    /// <summary>Remembers when the login's token expires, and has it renewed if the plan says so.</summary>
    private void KeepToken(SimulatedUser user, Visit login, LoginToken source)
    {
        var (tokens, clock) = (user.Load.Http.Tokens, user.Load.Run.Clock);
        if (!user.Load.Http.Settings.RenewsLogin)
        {
            user.OwnHttp.UnrenewedToken = login.Issued is { } only
                ? new(only.Value, only.Lifetime is { } lifetime ? login.Asked + clock.Units(lifetime) : long.MaxValue)
                : null;
            return;
        }

        var request = Array.Find(_requests, prepared => ReferenceEquals(prepared.Template, source.Request))!;
        var (first, values, ofStandIn) = (Require(login), login.Values, login.Values.Copy(login.Values.Keys));
        var token = tokens.Create(RenewAsync, user, "Renewing the login");
        token.Begin(first, login.Asked);
        user.OwnHttp.UseToken(token, isSentByTest: true);
        if (first.Lifetime is null)
        {
            tokens.NoteUnknownLifetime();
        }

        async Task<IssuedToken> RenewAsync(SimulatedUser standIn, CancellationToken ct)
        {
            standIn.State = ofStandIn;
            var visit = new Visit(standIn, _document.Columns) { Found = new(login.Found) };
            await standIn.StepAsync(request.Template.Name, (step, _) => SendAsync(request, visit, step, ct));
            var issued = Require(visit);
            values.Renew(source.Copy(ofStandIn));
            return issued;
        }

        IssuedToken Require(Visit visit) =>
            visit.Issued ?? throw new InvalidOperationException($"The response of '{source.Request.Name}' has no valid token.");
    }

    // Only an exception keeps a user from starting.
    private static void Fail(VirtualUser user, bool isLogin, string message) =>
        user.Fail(MissingValue, isLogin ? throw new InvalidOperationException(message) : message);

    // Returns whether the response has all values that later requests need.
    private async ValueTask<bool> SendAsync(Prepared prepared, Visit visit, Step step, CancellationToken ct)
    {
        var template = prepared.Template;
        if (template.Expected is { } statuses)
        {
            step.Expect(statuses);
        }

        var givesToken = ReferenceEquals(template, _token?.Request);
        visit.Asked = givesToken ? visit.User.Context.Clock.GetTimestamp() : visit.Asked;
        visit.BeginRequest();
        using var request = CreateRequest(prepared, visit.GetText);
        var sent = prepared.ReadsSentBody && request.Content is { } content ? await content.ReadAsStringAsync(ct) : "";
        var http = template.Timeout is null ? visit.User.Http : step.Http;
        if (template.Timeout is { } timeout && http.Timeout != timeout)
        {
            http.Timeout = timeout;
        }

        var user = (SimulatedUser)visit.User;
        user.OwnHttp.LeavesEventsOpen = template is { IsLogin: false, Timeout: null } && !prepared.ReadsBody;
        user.OwnHttp.SendsGraphQl = template.IsGraphQl;
        var routes = user.Load.Recorder.Endpoints.Routes;
        if (prepared.FindEndpoint(user.Context.Target!)?.NameOf(request, user.Load.EndpointsInThresholds, routes) is { } endpoint)
        {
            user.NameNextRequest(endpoint);
        }

        using var response = await http.SendAsync(request, ct);
        var body = "";
        if (response.Content is ResponseBody { IsLeftOpen: true } events)
        {
            await ReadEventsAsync(prepared, user, step, events, ct);
        }
        else if (request.NeedsBody)
        {
            body = await response.Content.ReadAsStringAsync(ct);
        }

        if (template is { IsLogin: true, Expected: null } && (int)response.StatusCode >= 400)
        {
            throw LoginRefusal.Create(template.Name, response.StatusCode, body);
        }

        if (template.Handler is { } handler)
        {
            new HandlerRun(visit.User, step, request, response) { Values = visit.Values, BodyText = body, SentBody = sent }.Apply(handler);
        }

        if (givesToken)
        {
            visit.Issued = _token!.Read(visit.Values, response, body, user.Context.Clock.GetUtcNow());
        }

        return KeepWanted(prepared, visit, step, response, body);
    }

    private static async Task ReadEventsAsync(Prepared prepared, SimulatedUser user, Step step, ResponseBody events, CancellationToken ct)
    {
        string? error = null;
        var checksGraphQl = prepared.Template.IsGraphQl && !user.Load.Http.Expected.ContainsGraphQl;
        await prepared.Events.ReadAsync(user, events, checksGraphQl ? Check : null, ct);
        if (error is not null)
        {
            step.Fail(Measurement.HttpMeasurement.GraphQl, error);
        }

        void Check(string data)
        {
            error ??= IsMeasuring(user) ? GraphQlResponse.FindError(data) : null;

            // The failure of an iteration that began in the warm-up wouldn't count, so the user subscribes again.
            if (error is not null && user.Part != Measurement.MeasuredPart.Measured)
            {
                user.Streams.EndListening();
            }
        }
    }

    private static bool IsMeasuring(SimulatedUser user) => user.PartAt(user.Load.Run.Clock.Now) == Measurement.MeasuredPart.Measured;

    private static bool KeepWanted(Prepared prepared, Visit visit, Step step, HttpResponseMessage response, string body)
    {
        foreach (var part in prepared.Wanted)
        {
            if (Find(part, response, body) is not { } value)
            {
                var message = $"The response of '{step.Name}' has no {part.Text}, which a later request needs.";
                step.Fail(
                    response.IsSuccessStatusCode ? MissingValue : $"{Measurement.HttpMeasurement.StatusPrefix}{(int)response.StatusCode}",
                    prepared.Template.IsLogin ? throw new InvalidOperationException(message) : message);
                return false;
            }

            visit.Found[part] = value;
        }

        return true;
    }

    private UserRequest CreateRequest(Prepared prepared, Func<RequestPart, string> getText)
    {
        var template = prepared.Template;
        var request = new UserRequest(HttpMethod.Parse(template.Method), "")
        {
            RequestUri = prepared.FixedAddress ?? CreateAddress(prepared, getText),
            Content = template.Body.Length == 0 ? null : CreateContent(prepared, getText),
            FollowsRedirects = !template.IgnoresRedirects,
            UsesCookies = !template.IgnoresCookies,
            NeedsBody = prepared.ReadsBody,
        };
        if (template.GetVersion() is { } version)
        {
            (request.Version, request.VersionPolicy) = version;
        }

        // An address from a response can lead to any server.
        var isForTarget = !prepared.HasGivenCredentials || Origins.AreSame(new(_origin!, request.RequestUri!), _origin!);
        foreach (var header in isForTarget ? prepared.HeadersForTarget : template.ListHeaders(isForTarget))
        {
            var text = string.Concat(header.Value.Select(getText));
            var value = header.IsBasic ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}" : text.ReplaceLineEndings(" ");
            if (!request.Headers.TryAddWithoutValidation(header.Name, value))
            {
                (request.Content ??= new ByteArrayContent([])).Headers.TryAddWithoutValidation(header.Name, value);
            }
        }

        return request;
    }

    private Uri CreateAddress(Prepared prepared, Func<RequestPart, string> getText)
    {
        var parts = prepared.Template.Url;
        var url = string.Concat(parts.Select(getText));

        // A path from a response, such as its Location, already has the target's path.
        var address = new Uri(parts[0] is { Kind: PartKind.Text, Text: ['/', ..] } ? _target + url : url, UriKind.RelativeOrAbsolute);
        prepared.FixedAddress = parts.All(part => part.Kind == PartKind.Text) ? address : null;
        return address;
    }

    private static ByteArrayContent CreateContent(Prepared prepared, Func<RequestPart, string> getText) => prepared.Files is { } files
        ? CreateUpload(prepared.Template.Body, files, getText)
        : new ByteArrayContent(prepared.FixedBody ?? Encode(prepared.Template.Body, getText));

    private static UploadContent CreateUpload(RequestPart[] body, UploadFile?[] files, Func<RequestPart, string> getText) =>
        new([.. body.Zip(files, (part, file) => (part.Bytes ?? Encoding.UTF8.GetBytes(file is null ? getText(part) : ""), file))]);

    private static byte[] Encode(RequestPart[] body, Func<RequestPart, string> getText) =>
        [.. body.SelectMany(part => part.Bytes ?? Encoding.UTF8.GetBytes(getText(part)))];

    private static string? Find(RequestPart part, HttpResponseMessage response, string body) => part.Kind switch
    {
        PartKind.ResponseHeader => RequestValues.ReadHeader(response.Headers, response.Content, part.Text),
        PartKind.ResponseBody => body,
        _ => FindInJson(body, part.Path!),
    };

    private static string? FindInJson(string body, JsonStep[] path)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return RequestValues.ReadText(
                path.Aggregate(json.RootElement, (parent, step) =>
                    step.Name is null ? parent[step.Index] : parent.GetProperty(step.Name)));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or IndexOutOfRangeException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>A request with what is the same for all users.</summary>
    private sealed record Prepared(RequestTemplate Template, RequestPart[] Wanted)
    {
        private StrongBox<OpenEndpoint?>? _endpoint;

        public string[] Needed { get; } =
            [.. Template.GetParts().Where(part => part is { Kind: PartKind.Captured, Fallback: null }).Select(part => part.Text)];

        public string[] Captured { get; } =
            [.. HandlerAction.Flatten(Template.Handler).Where(action => action.Kind == ActionKind.Capture).Select(action => action.Text)];

        public bool ReadsBody { get; } =
            Wanted.Any(part => part.Kind != PartKind.ResponseHeader)
                || Template.Reads(Operation.Body) || Template.Reads(Operation.BodyText);

        public HeaderTemplate[] HeadersForTarget { get; } = Template.ListHeaders(isForTarget: true);

        public bool HasGivenCredentials { get; } = Template.Headers.Any(header => header.IsForTarget);

        public bool ReadsSentBody { get; } = Template.Reads(Operation.SentBody);

        public byte[]? FixedBody { get; } =
            Template.Body.All(part => part.Kind is PartKind.Text or PartKind.Bytes) ? Encode(Template.Body, part => part.Text) : null;

        /// <summary>Gets the file of each part of the body, or null if none has one.</summary>
        public UploadFile?[]? Files { get; } =
            Template.Body.Any(part => part.Kind == PartKind.File) ? Array.ConvertAll(Template.Body, UploadFile.Of) : null;

        public EventStreams Events { get; } = new();

        public Uri? FixedAddress { get; set; }

        public OpenEndpoint? FindEndpoint(Uri target) => (_endpoint ??= new(OpenEndpoint.Of(Template, target))).Value;
    }

    /// <summary>The open values of one iteration, or of a login.</summary>
    private sealed class Visit(VirtualUser user, Dictionary<string, DataColumn>? columns)
    {
        private Dictionary<int, string>? _shared;

        public VirtualUser User => user;

        /// <summary>Gets the values of earlier responses.</summary>
        public Dictionary<RequestPart, string> Found { get => field ??= []; init; }

        /// <summary>Gets the values that handlers have set. They stay with the user.</summary>
        public UserValues Values => (UserValues)(user.State ??= new UserValues());

        /// <summary>Gets or sets the token that the login has given, or null.</summary>
        public IssuedToken? Issued { get; set; }

        /// <summary>Gets or sets the timestamp of the request for it.</summary>
        public long Asked { get; set; }

        public void BeginRequest()
        {
            _shared?.Clear();
            (user.State as UserValues)?.TakeRenewed();
        }

        public string? FindMissing(string[] names) =>
            names.Length == 0 ? null : Array.Find(names, name => Values.GetValueOrDefault(name) is null);

        public string GetText(RequestPart part)
        {
            if (part.Kind == PartKind.Text)
            {
                return part.Text;
            }

            var text = _shared?.GetValueOrDefault(part.Shared) ?? Create(part);
            if (part.Shared > 0)
            {
                (_shared ??= [])[part.Shared] = text;
            }

            return RequestPart.Encode(text, part.Encoding);
        }

        private string Create(RequestPart part) => part.Kind switch
        {
            // Not from the seed: a repeated run must not repeat the keys that the target has stored.
            PartKind.Guid => Guid.NewGuid().ToString(),
            PartKind.RandomText => RandomNumberGenerator.GetString(part.Text, (int)part.To),
            PartKind.RandomInt => user.Random.NextInt64(part.From, part.To).ToString(CultureInfo.InvariantCulture),
            PartKind.RandomFloat => (user.Random.NextInt64(part.From, part.To) / 1e6m).ToString(CultureInfo.InvariantCulture),
            PartKind.Timestamp => GetTime(part).ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
            PartKind.DateTime => GetTime(part).ToString(part.Text, CultureInfo.InvariantCulture),
            PartKind.Captured => Values.GetValueOrDefault(part.Text) is { } value
                ? RequestValues.AsText(value)
                : string.Concat(part.Fallback!.Select(GetText)),
            PartKind.Column => columns![part.Text].ValueFor(user),
            _ => Found[part],
        };

        private DateTimeOffset GetTime(RequestPart part) =>
            user.Context.Clock.GetUtcNow().AddSeconds(part.From).AddMonths(part.Months).AddMilliseconds(part.Milliseconds);
    }
}

/// <summary>The built-in test for a .http file whose users first send a login.</summary>
internal sealed class LoginRequestsTest(RequestSet requests) : RequestsTest(requests), ILoadTest
{
    public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct)
    {
        // A user that returns begins without values, as it does without cookies.
        user.State = null;
        return SendAllAsync(user, isLogin: true);
    }
}
