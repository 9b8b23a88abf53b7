using System.Text.Json.Serialization;

namespace Orca;

/// <summary>Describes a failure: what was tried, with what, where, and what to do next.</summary>
/// <param name="What">What was tried, with what, and how it failed, in one sentence.</param>
public sealed record Problem(string What)
{
    /// <summary>Gets what was tried, with what, and how it failed, in one sentence. Contains no line breaks, control characters, or credentials.</summary>
    public string What { get; init; } = PlainText.OneLine(Credentials.Hide(What));

    /// <summary>Gets the place of the problem: a JSON path in the plan (<c>scenarios.browse.load[0].for</c>), a file, or an option. Default: none.</summary>
    public string? Where { get; init; }

    /// <summary>Gets what to do next, in one sentence. Default: none.</summary>
    public string? Advice { get; init; }

    /// <summary>Gets whether the same attempt may succeed later, as when Redis or a feed is unavailable. Default: no.</summary>
    [JsonIgnore]
    public bool IsTemporary { get; init; }

    /// <summary>Gets the file that contains the place. Default: none.</summary>
    internal string? File { get; init; }

    /// <summary>Gets the line in that file, from 1, or 0 if it is unknown.</summary>
    internal int Line { get; init; }

    /// <summary>Gets whether results couldn't be written because a disk is full.</summary>
    internal bool IsFullDisk { get; init; }

    /// <summary>Gets the kind, for code that must tell this problem from others. Default: none.</summary>
    internal ProblemCode Code { get; init; }

    /// <summary>Gets the request of a start or a setup that failed. Default: none.</summary>
    internal SeenRequest? Request { get; init; }

    /// <summary>Returns the problem as one line: place, what, and advice.</summary>
    public override string ToString() =>
        (Where is null ? "" : Where + ": ") + What + (Advice is null ? "" : " " + Advice);
}

/// <summary>The request that a failed start or setup shows, with its response. Secrets are masked.</summary>
/// <param name="Request">The method and the address, without the query.</param>
/// <param name="Status">The status code, or null if there was no response.</param>
/// <param name="Body">The start of the response's body, or the error if there was no response.</param>
/// <param name="Detail">The headers and the start of both bodies. Only a run of one iteration has them.</param>
internal sealed record SeenRequest(string Request, int? Status = null, string Body = "", string? Detail = null);

/// <summary>The kinds of problems that code tells apart.</summary>
internal enum ProblemCode
{
    None,

    /// <summary>The requested version of the test package is invalid, or on no feed.</summary>
    UnknownVersion,

    UnknownEnvironment,

    /// <summary>Too few drones joined, or got ready.</summary>
    NoQuorum,

    /// <summary>No drone joined, or got ready, in a location of the plan.</summary>
    MissingLocation,

    /// <summary>A length was given without a load, for a scenario with several stages.</summary>
    SeveralStages,

    /// <summary>A drone's setup failed, and the run went on without that drone.</summary>
    FailedSetUp,

    /// <summary>A drone is set up, but started no user of a scenario. The other drones have users of it too.</summary>
    FailedStarts,

    /// <summary>A user's stop threw, or outlasted its time.</summary>
    FailedStop,

    /// <summary>A teardown threw, or outlasted its time.</summary>
    FailedTearDown,

    /// <summary>No drone was left to tear the swarm down, or to say how that went.</summary>
    UnknownTearDown,

    /// <summary>Code that nothing awaited threw.</summary>
    Unhandled,

    /// <summary>The service that Orca had started exited during the test.</summary>
    ServiceExited,

    /// <summary>The key of a request has started a run for another request.</summary>
    KeyInUse,

    /// <summary>Redis is out of memory. It still reads and removes.</summary>
    FullStore,
}
