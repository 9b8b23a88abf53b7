using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Reply = Microsoft.AspNetCore.Http.Results;

namespace Orca.Tests.Released.Sites;

/// <summary>The application that the rehearsed test in <c>tests/Released</c> was recorded on.</summary>
internal sealed class TasksSite
{
    // The recorded account's inbox has the ID of the theme, so only a rehearsal with another account can tell the two apart.
    private const int Theme = 42;

    private static readonly Dictionary<string, int> InboxesByUser = new() { ["ann"] = Theme, ["bob"] = 57, ["cyd"] = 63 };

    private readonly ConcurrentDictionary<string, Session> _sessions = new();
    private readonly ConcurrentDictionary<string, string> _titles = new();
    private readonly ConcurrentDictionary<string, int> _polls = new();

    /// <summary>Gets how many different tasks were stored, tasks polled until they were ready, and users logged in.</summary>
    public (int Tasks, int Ready, int Logins) Counts =>
        (_titles.Values.Distinct().Count(), _polls.Count(task => task.Value > 1), _sessions.Count);

    public void Map(WebApplication app)
    {
        app.MapGet("/tasks/counts", () => new { Counts.Tasks, Counts.Ready, Counts.Logins });
        app.MapGet("/tasks/login", () => Page("""
            <form method="post"><label>Name <input name="user"></label> <label>Password <input name="password" type="password"></label>
            <button>Log in</button></form>
            """));
        app.MapPost("/tasks/login", LogInAsync);
        app.MapGet("/tasks", (HttpRequest request) => SessionOf(request) is { } session
            ? Page($"""<meta name="csrf-token" content="{session.Token}"><h1>Your tasks</h1>""")
            : Reply.Redirect("/tasks/login"));
        app.MapGet("/tasks/api/me", (HttpRequest request) => SessionOf(request) is { } session
            ? Reply.Json(new { themeId = Theme, inboxId = session.Inbox })
            : Reply.StatusCode(401));
        app.MapPost("/tasks/api/folders/{folder}/items", SaveAsync);
        app.MapGet("/tasks/api/items/{id}", (string id) => _polls.AddOrUpdate(id, 1, (_, polls) => polls + 1) > 1
            ? Reply.Json(new { state = "ready", title = _titles[id] })
            : Reply.Json(new { state = "indexing" }));
    }

    private static IResult Page(string html) => Reply.Text($"<!doctype html><title>Tasks</title>{html}", "text/html");

    private static string NewId() => Guid.NewGuid().ToString("n");

    private Session? SessionOf(HttpRequest request) => _sessions.GetValueOrDefault(request.Cookies["tasks"] ?? "");

    private async Task<IResult> LogInAsync(HttpRequest request)
    {
        var (form, id) = (await request.ReadFormAsync(), NewId());
        if (!InboxesByUser.TryGetValue(form["user"].ToString(), out var inbox) || form["password"] != $"Correct-horse-{inbox}")
        {
            return Reply.StatusCode(401);
        }

        _sessions[id] = new(inbox, NewId());
        request.HttpContext.Response.Cookies.Append("tasks", id);
        return Reply.Redirect("/tasks");
    }

    private async Task<IResult> SaveAsync(HttpRequest request, int folder)
    {
        if (SessionOf(request) is not { } session || request.Headers["X-CSRF-Token"] != session.Token || folder != session.Inbox)
        {
            return Reply.StatusCode(403);
        }

        var (task, id) = (await request.ReadFromJsonAsync<NewTask>(), NewId());
        _titles[id] = task!.Title;
        return Reply.Json(new { status = "created", id });
    }

    private sealed record Session(int Inbox, string Token);

    private sealed record NewTask(string Title);
}
