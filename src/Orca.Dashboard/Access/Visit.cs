using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Orca.Dashboard.Pages;
using Orca.Hosting.Leaders;

namespace Orca.Dashboard.Access;

/// <summary>A request to the dashboard.</summary>
/// <param name="Context">The request and its response.</param>
/// <param name="Right">What its sender may do.</param>
/// <param name="Root">The path of the dashboard, with a slash at its end.</param>
/// <param name="HasHome">Whether the server has the first page, and can start runs. That of <c>--live</c> hasn't.</param>
internal sealed record Visit(HttpContext Context, Right Right, string Root, bool HasHome)
{
    // Independent of the host's options. This JSON is never part of a page, so it needs no escapes for HTML.
    public static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
    };

    public bool MayOperate => Right == Right.Operate;

    /// <summary>Gets whether the host's rules keep the sender from changing and stopping the run on the page.</summary>
    public bool IsOnlooker { get; init; }

    /// <summary>Gets the address of the site that hosts the dashboard, or null.</summary>
    public string? BackLink { get; init; }

    public bool MaySteer => MayOperate && !IsOnlooker;

    public bool MayStart => MayOperate && HasHome;

    /// <summary>Gets whether the sender may delete the run on the page.</summary>
    public bool MayDelete { get; init; }

    /// <summary>Gets what a report calls the sender.</summary>
    public string User => RunGate.NameOf(Context.User) ?? "a user of the dashboard";

    public string Address => $"{Context.Request.Scheme}://{Context.Request.Host}{Root}";

    public CancellationToken Aborted => Context.RequestAborted;

    public static IResult Json<T>(T value, int status = StatusCodes.Status200OK) => TypedResults.Json(value, JsonOptions, statusCode: status);

    public string Route(string name) => Context.Request.RouteValues[name] as string ?? "";

    public string Query(string name) => Context.Request.Query[name].ToString();

    /// <summary>Rejects a request that can succeed later, or on another replica.</summary>
    public IResult Defer(string text, int status = StatusCodes.Status503ServiceUnavailable)
    {
        Context.Response.Headers.RetryAfter = "2";
        return Reject(status, text);
    }

    /// <summary>Rejects a command with a status, or with 503 if its problem is temporary.</summary>
    public IResult Reject(int status, Problem problem, string? field = null) =>
        problem.IsTemporary ? Defer(problem.ToString()) : Reject(status, problem.ToString(), field);

    /// <summary>Answers a browser with a page, and others with JSON.</summary>
    public IResult Reject(int status, string text, string? field = null) => Context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal)
        ? new PageFrame(this, text).Show(page => page.Add($"<h1 class=\"headline\">{text}</h1>"), status)
        : Json(new { Problems = (Note[])[new(field, text)] }, status);
}

/// <summary>A sentence about a field of a command, or about the whole command if the field is null.</summary>
internal sealed record Note(string? Field, string Text);
