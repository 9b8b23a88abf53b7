using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Reply = Microsoft.AspNetCore.Http.Results;

namespace Orca.Tests.Released.Sites;

/// <summary>The API of the released test with tokens, which it issues, and of the counts and the leak in <c>tests/Stored</c>.</summary>
public sealed class BooksSite
{
    private static readonly ActivitySource Database = new("Books.Database");
    private static readonly HttpClient Prices = new(new SocketsHttpHandler { UseProxy = false });
    private static readonly ConcurrentQueue<Receipt> Receipts = new();

    private readonly ConcurrentDictionary<string, string> _ownerByToken = new();
    private readonly ConcurrentQueue<string?> _callers = new();

    /// <summary>Gets how many queries a request for the shelf makes. More than the default of 1 stand for a worse build.</summary>
    public int Queries { get; init; } = 1;

    /// <summary>Gets the lifetime of a token in seconds. With the default, no test lasts long enough to renew one.</summary>
    public int Lifetime { get; init; } = 86_400;

    /// <summary>Gets how many requests asked for books, and how many of them had a token of the client or of a reader.</summary>
    public (int Requests, int OfClient, int OfReaders) Counts =>
        (_callers.Count, _callers.Count(owner => owner == "client"), _callers.Count(owner => owner == "reader"));

    public void Map(WebApplication app)
    {
        app.MapPost("/books/token", IssueAsync);
        app.MapGet("/books", List);
        app.MapGet("/books/shelf", ReadShelfAsync);
        app.MapGet("/books/price", () => "12");
        app.MapGet("/books/receipt", () => Receipts.Enqueue(new(new byte[10_000])));
    }

    // A profile and a count name this method.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Query()
    {
        using var query = Database.StartActivity("SELECT", ActivityKind.Client);
        query?.SetTag("db.system.name", "postgresql").SetTag("db.query.text", "SELECT title FROM books WHERE id = @id");
        Thread.Sleep(TimeSpan.FromMilliseconds(10));
    }

    private async Task<IResult> IssueAsync(HttpRequest request)
    {
        var form = await request.ReadFormAsync();
        var owner = $"{form["grant_type"]}" switch
        {
            "client_credentials" when form["client_id"] == "load" && form["client_secret"] == "example-secret" => "client",
            "password" when form["password"] == "example-password" => "reader",
            _ => null,
        };
        if (owner is null || form["scope"] != "books" || form["audience"] != "library")
        {
            return Reply.BadRequest(new { error = "invalid_request" });
        }

        var token = Guid.NewGuid().ToString("N");
        _ownerByToken[$"Bearer {token}"] = owner;
        return Reply.Json(new { access_token = token, token_type = "Bearer", expires_in = Lifetime });
    }

    private IResult List(HttpRequest request)
    {
        var owner = _ownerByToken.GetValueOrDefault($"{request.Headers.Authorization}");
        _callers.Enqueue(owner);
        return owner is null ? Reply.Unauthorized() : Reply.Text("Moby-Dick");
    }

    // Besides its queries, each request makes one call and throws one exception.
    private async Task<string> ReadShelfAsync(HttpRequest request)
    {
        for (var i = 0; i < Queries; i++)
        {
            Query();
        }

        var price = await Prices.GetStringAsync(new Uri($"http://127.0.0.1:{request.HttpContext.Connection.LocalPort}/books/price"));
        try
        {
            throw new KeyNotFoundException("The book has no discount.");
        }
        catch (KeyNotFoundException)
        {
            return price;
        }
    }

    private sealed record Receipt(byte[] Scan);
}
