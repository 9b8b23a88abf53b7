using System.Text.Json.Serialization;

namespace Orca.Results;

/// <summary>What a run used besides its plan and its packages. The history names what differed when results change.</summary>
public sealed record RunSetup
{
    /// <summary>Gets the version of Orca that wrote the report.</summary>
    public string OrcaVersion { get; init; } = "";

    /// <summary>Gets the number of drones, without those that replaced others.</summary>
    public int Drones { get; init; }

    /// <summary>Gets the sum of those drones' processors.</summary>
    public int Processors { get; init; }

    /// <summary>Gets a hash of the methods, addresses, and bodies of a URL or a .http file; <see langword="null"/> for code.</summary>
    public string? Requests { get; init; }

    /// <summary>Gets the method and the path of a URL's request, such as <c>GET /cart</c>; otherwise <see langword="null"/>.</summary>
    public string? Endpoint { get; init; }

    /// <summary>
    /// Gets the clock of the requests; <see langword="null"/> without any response, and before 3.0, which had the usual one.
    /// </summary>
    public RequestClock? Clock { get; init; }

    /// <summary>Returns the clock of a run's requests, or null if it had no response.</summary>
    internal static RequestClock? ClockOf(RunSetup? setup) => IsBefore3(setup) ? RequestClock.Usual : setup!.Clock;

    /// <summary>Returns whether a run was stored before Orca 3.0, which has other defaults, and defines failures differently.</summary>
    internal static bool IsBefore3(RunSetup? setup) => setup?.OrcaVersion is null or "" or ['1' or '2', '.', ..];
}

/// <summary>How the requests of a run were timed. Steps and iterations always have the usual clock.</summary>
[JsonConverter(typeof(CamelCaseConverter<RequestClock>))]
public enum RequestClock
{
    /// <summary>A request ends when Orca has read its response, so a busy drone makes it longer.</summary>
    Usual,

    /// <summary>An HTTP/1.1 request ends when its last byte arrived. Other requests of the run have the usual clock.</summary>
    Kernel,

    /// <summary>Some drones used the kernel's clock, and others only the usual one.</summary>
    Mixed,
}
