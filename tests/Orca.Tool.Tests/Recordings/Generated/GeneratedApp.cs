using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>The web server of a generated application, with its log-in. It answers one request at a time.</summary>
internal sealed class GeneratedApp : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly AppDesign _design;
    private readonly Dictionary<string, Session> _sessions = [];
    private readonly Func<AppRequest, Session, AppReply> _answer;
    private readonly Lock _lock = new();

    private GeneratedApp(WebApplication server, AppDesign design)
    {
        (_server, _design, Store) = (server, design, new(design));
        _answer = design.Style == Style.Pages ? new AppPages(design, Store).Answer : new AppCalls(design, Store).Answer;
    }

    public AppStore Store { get; }

    /// <summary>Gets each request with its response.</summary>
    public List<string> Log { get; } = [];

    public string Url => _server.Urls.Single();

    public static async Task<GeneratedApp> StartAsync(AppDesign design)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var server = builder.Build();
        var app = new GeneratedApp(server, design);
        server.Run(app.AnswerAsync);
        await server.StartAsync(TestContext.Current.CancellationToken);
        return app;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        var (sent, response) = (context.Request, context.Response);
        using var reader = new StreamReader(sent.Body);
        var body = await reader.ReadToEndAsync(context.RequestAborted);
        var fields = sent.HasJsonContentType()
            ? JsonNode.Parse(body)!.AsObject().Select(member => (member.Key, $"{member.Value}"))
            : QueryHelpers.ParseQuery(body).Select(field => (field.Key, $"{field.Value}"));
        var request = new AppRequest(
            sent.Method == "POST", sent.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries),
            fields.Concat(sent.Query.Select(field => (field.Key, $"{field.Value}"))).ToDictionary());
        AppReply reply;
        lock (_lock)
        {
            reply = Route(request, sent);
            Log.Add($"{sent.Method} {sent.Path}{sent.QueryString} {body} -> {reply.Status} {reply.Header} {reply.Body}");
        }

        (response.StatusCode, response.ContentType) = (reply.Status, $"{reply.Type}; charset=utf-8");
        if (reply.Header is var (name, value))
        {
            response.Headers[name] = value;
        }

        if (reply.Cookie is { } cookie)
        {
            response.Cookies.Append("sid", cookie);
        }

        await response.WriteAsync(reply.Body, context.RequestAborted);
    }

    private AppReply Route(AppRequest request, HttpRequest sent)
    {
        var key = _design.Login == Login.JsonWithToken ? $"{sent.Headers.Authorization}".Split(' ')[^1] : sent.Cookies["sid"];
        var session = _sessions.GetValueOrDefault(key ?? "");
        if (request.Path is [])
        {
            return _design.Login == Login.Form ? LoginForm("") : AppReply.Page("<div id=app></div>");
        }

        if (request.Posts && request.Path[^1] == _design.Words.Login)
        {
            return LogIn(request);
        }

        if (session is null)
        {
            return request.Path is ["api", ..] ? new(401, "{}") : AppReply.Redirect("/");
        }

        if (request.Posts && _design.Login == Login.Form && (request["csrf"] ?? $"{sent.Headers["X-CSRF-Token"]}") != session.Token)
        {
            return new(403, "{}");
        }

        return request.Path is ["app"]
            ? AppReply.Page($"""<meta name="csrf-token" content="{session.Token}"><div id=app></div>""")
            : _answer(request, session);
    }

    private AppReply LoginForm(string message) => AppReply.Page($"""
        <p>{message}</p><form method=post action="/{_design.Words.Login}">
        <label>{_design.Words.User} <input name={_design.NameField}></label>
        <label>{_design.Words.Password} <input name={_design.PasswordField} type=password></label>
        <button>{_design.Words.Login}</button></form>
        """);

    private AppReply LogIn(AppRequest request)
    {
        var user = request[_design.NameField] ?? "";
        if (request[_design.PasswordField] != AppStore.PasswordOf(user))
        {
            return _design.Login == Login.Form ? LoginForm(_design.Words.NotSaved) : new(401, "{}");
        }

        var key = Store.NewToken();
        _sessions[key] = new(user, Store.NewToken());
        var name = _design.HasEnglishLogin ? "token" : $"{_design.Words.Login}Key";
        return _design.Login switch
        {
            Login.Form => AppReply.Redirect(_design.Style == Style.Pages ? $"/{_design.Words.Lists}" : "/app") with { Cookie = key },
            Login.JsonWithCookie => new(200, $$"""{"{{_design.NameField}}":"{{user}}"}""") { Cookie = key },
            _ => new(200, $$"""{"{{name}}":"{{key}}"}"""),
        };
    }
}

/// <summary>A user who is logged in, and the token against forgery.</summary>
internal sealed record Session(string User, string Token);

/// <summary>A request, with the fields of its body and its query.</summary>
internal sealed record AppRequest(bool Posts, string[] Path, Dictionary<string, string> Fields)
{
    public string? this[string name] => Fields.GetValueOrDefault(name);
}

internal sealed record AppReply(int Status, string Body, string Type = "application/json")
{
    public (string Name, string Value)? Header { get; init; }

    public string? Cookie { get; init; }

    public static AppReply Page(string html) => new(200, $"<!doctype html><title>App</title>{html}", "text/html");

    public static AppReply Redirect(string address) => new(302, "", "text/html") { Header = ("Location", address) };
}
