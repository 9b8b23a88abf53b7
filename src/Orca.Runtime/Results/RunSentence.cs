using Orca.Results.Facts;

namespace Orca.Results;

/// <summary>Says what happened in a run, and what to do about it. The console, the report page, the summary, and JUnit begin with it.</summary>
/// <param name="Text">What happened, in the user's terms, such as <c>GET /products returned 500 for all 145 requests.</c></param>
public sealed record RunSentence(string Text)
{
    /// <summary>Gets what followed from it, such as <c>2 of 3 thresholds failed.</c>, or <see langword="null"/>.</summary>
    public string? Effect { get; init; }

    /// <summary>Gets what to do next, or <see langword="null"/>.</summary>
    public string? Advice { get; init; }

    /// <summary>Gets the code of the finding that the sentence is about, or <c>passed</c>. Reports before 2.3 have none.</summary>
    public string? Code { get; init; }

    /// <summary>Gets the kind of advice, or <see langword="null"/>.</summary>
    public string? AdviceCode { get; init; }

    /// <summary>Gets the first request that failed, or <see langword="null"/> if the sentence isn't about failed requests.</summary>
    public FailedRequest? Request { get; init; }

    /// <summary>
    /// Gets whether the run passed with something that no threshold allowed for, such as stuck users, failed requests, or failed checks.
    /// </summary>
    public bool IsWarning { get; init; }

    /// <summary>Returns everything except the request as one line.</summary>
    public override string ToString() => string.Join(' ', ((string?[])[Text, Effect, Advice]).Where(part => part is not null));
}

/// <summary>A request that failed.</summary>
/// <param name="Request">The method and the address, without the query. If requests to several addresses failed, only the part that these share, followed by <c>…</c>.</param>
/// <param name="Status">The status code, or <see langword="null"/> if there was no response.</param>
/// <param name="Body">The beginning of the response's body, or the error if there was no response.</param>
public sealed record FailedRequest(string Request, int? Status, string Body)
{
    /// <summary>Gets the headers and the start of both bodies, if no transcript has them. Not stored.</summary>
    internal string? Detail { get; init; }

    internal static FailedRequest? From(SeenRequest? seen) =>
        seen is null ? null : new(seen.Request, seen.Status, seen.Body) { Detail = seen.Detail };

    /// <summary>Gets the request and its status, with the body or the error below them.</summary>
    internal string Text => Status is null && Body.Length == 0 ? Request : $"{$"{Request} → {Status}".TrimEnd()}\n{Body.Trim()}".TrimEnd();
}
