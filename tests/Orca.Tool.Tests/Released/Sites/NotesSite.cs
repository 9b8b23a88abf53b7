using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Reply = Microsoft.AspNetCore.Http.Results;

namespace Orca.Tests.Released.Sites;

/// <summary>The application that the test of pages in <c>tests/Released</c> was written for.</summary>
internal sealed class NotesSite
{
    private readonly ConcurrentDictionary<string, string> _tokensBySession = new();
    private readonly ConcurrentDictionary<string, string> _notes = new();
    private int _styles;

    /// <summary>Gets how many notes were stored, and style sheets sent.</summary>
    public (int Notes, int Styles) Counts => (_notes.Count, _styles);

    public void Map(WebApplication app)
    {
        app.MapGet("/site.css", () => Reply.Text($"/* {Interlocked.Increment(ref _styles)} */", "text/css"));
        app.MapGet("/login", () => Page("""
            <link rel="stylesheet" href="/site.css">
            <form method="post"><label>Name <input name="user"></label> <label>Password <input name="password" type="password"></label>
            <button>Log in</button></form>
            """));
        app.MapPost("/login", LogInAsync);
        app.MapGet("/notes", (HttpRequest request) => TokenOf(request) is not { } token ? Reply.Redirect("/login") : Page($"""
            <meta name="csrf-token" content="{token}"><h1>Your notes</h1>
            <form method="post"><input type="hidden" name="csrf" value="{token}"><label>Title <input name="title"></label>
            <label>Color <select name="color"><option value="r">Red</option><option value="g">Green</option></select></label>
            <button>Save</button></form>
            """));
        app.MapPost("/notes", SaveAsync);
        app.MapGet("/notes/{id}", (string id) => Page($"""<h1>{WebUtility.HtmlEncode(_notes[id])}</h1><a href="/notes">All notes</a>"""));
    }

    private static IResult Page(string html) => Reply.Text($"<!doctype html><title>Notes</title>{html}", "text/html");

    private static string NewId() => Guid.NewGuid().ToString("n");

    private string? TokenOf(HttpRequest request) => _tokensBySession.GetValueOrDefault(request.Cookies["session"] ?? "");

    private async Task<IResult> LogInAsync(HttpRequest request)
    {
        var form = await request.ReadFormAsync();
        if (form["user"] != "ann" || form["password"] != "Correct-horse-1")
        {
            return Reply.StatusCode(401);
        }

        var session = NewId();
        _tokensBySession[session] = NewId();
        request.HttpContext.Response.Cookies.Append("session", session);
        return Reply.Redirect("/notes");
    }

    private async Task<IResult> SaveAsync(HttpRequest request)
    {
        var (form, id) = (await request.ReadFormAsync(), NewId());
        if (TokenOf(request) is not { } token || form["csrf"] != token || form["color"] != "g")
        {
            return Reply.StatusCode(400);
        }

        _notes[id] = form["title"].ToString();
        return Reply.Redirect($"/notes/{id}");
    }
}
