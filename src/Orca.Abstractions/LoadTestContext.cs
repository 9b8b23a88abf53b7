using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Orca;

/// <summary>
/// The run, the scenario, and the drone of a test, which is <c>user.Context</c>. All users of a scenario on one drone share it.
/// Thread-safe.
/// </summary>
public abstract class LoadTestContext
{
    /// <summary>Gets the run ID.</summary>
    public abstract string RunId { get; }

    /// <summary>Gets the scenario's name.</summary>
    public abstract string Scenario { get; }

    /// <summary>Gets the address of the system under test, or <see langword="null"/> if the plan has no target.</summary>
    public abstract Uri? Target { get; }

    /// <summary>Gets the parameters of the plan, overridden by those of the scenario. Secrets are resolved on this drone.</summary>
    public abstract IConfiguration Parameters { get; }

    /// <summary>Gets this drone's index in the swarm.</summary>
    public abstract DroneInfo Drone { get; }

    /// <summary>Gets this drone's location, as given with <c>--location</c>, or <see langword="null"/> if it has none.</summary>
    public abstract string? Location { get; }

    /// <summary>Gets the result of <see cref="ISwarmSetup.SetUpSwarmAsync"/>, the same on every drone, or <see langword="null"/>.</summary>
    public abstract string? SwarmState { get; }

    /// <summary>Gets a logger that writes to this drone's log.</summary>
    public abstract ILogger Logger { get; }

    /// <summary>Gets the clock for times and delays.</summary>
    public abstract TimeProvider Clock { get; }

    /// <summary>Gets a client for setups and teardowns, with the plan's target, trust, proxy, and login. Nothing measures it.</summary>
    /// <remarks>
    /// It has its own cookies, which it keeps for the teardown, and the headers, handlers, and account of the first user. To send a
    /// request without the token, give it an empty <c>Authorization</c> header. The methods of <see cref="ISwarmSetup"/> don't get what
    /// <see cref="ILoadTest.SetUpAsync"/> adds, such as <see cref="UseToken"/>. Do not dispose it.
    /// </remarks>
    public abstract HttpClient Http { get; }

    /// <summary>Gets a handler for a client that all users share, such as that of an SDK. Disposing it does nothing.</summary>
    /// <remarks>
    /// It gives each request to the <see cref="VirtualUser.HttpHandler"/> of the user that calls. Requests outside a user, as in a setup,
    /// are sent like those of <see cref="Http"/>.
    /// </remarks>
    public HttpMessageHandler SharedHttpHandler => field ??= new CallerHandler(UnmeasuredHandler, ownsUnmeasured: false);

    /// <summary>Gets the handler behind <see cref="Http"/>.</summary>
    protected abstract HttpMessageHandler UnmeasuredHandler { get; }

    /// <summary>
    /// Gives the users of all scenarios and drones a value, which they get from <see cref="FromSetUp{T}"/>. Reports and logs mask a
    /// shared text. Inside any other value, they mask only up to 100 texts: those named like credentials, such as <c>Token</c>, and those
    /// in a tuple that could be tokens.
    /// </summary>
    /// <typeparam name="T">A type that can be written as JSON and read again, such as a record or an array.</typeparam>
    /// <param name="name">The value's name: up to 80 letters, digits, <c>-</c>, <c>_</c>, and <c>.</c>. Case doesn't matter.</param>
    /// <param name="value">The value. All together can have 1,000,000 characters as JSON. On a swarm, they cross Redis.</param>
    /// <remarks>Call it in <see cref="ISwarmSetup.SetUpSwarmAsync"/>.</remarks>
    /// <exception cref="ArgumentException">
    /// The name isn't valid, or the value is too large, can't be serialized, or would lose a private or internal member that has no
    /// <c>[JsonIgnore]</c>.
    /// </exception>
    public abstract void Share<T>(string name, T value);

    /// <summary>Returns a text that the setup has shared, the same on every drone.</summary>
    /// <param name="name">The value's name. Case doesn't matter.</param>
    /// <exception cref="InvalidOperationException">The run has no such value.</exception>
    public string FromSetUp(string name) => FromSetUp<string>(name);

    /// <summary>Returns a value that the setup has shared. The users of a scenario get the same object, so don't change it.</summary>
    /// <typeparam name="T">The type that was shared, or one with at least one of its members.</typeparam>
    /// <param name="name">The value's name. Case doesn't matter.</param>
    /// <exception cref="InvalidOperationException">The run has no such value, or it has another type.</exception>
    public abstract T FromSetUp<T>(string name);

    /// <summary>Opens a file of the folder <c>data</c> beside the test: next to <c>load.cs</c>, or in the project. The package carries that folder.</summary>
    /// <param name="file">The file's path in that folder, such as <c>users.csv</c>.</param>
    public virtual DataFile Data(string file) => new(Path.Combine(AppContext.BaseDirectory, "data", file));

    /// <summary>Adds a custom result to this drone in the report. A later value with the same name replaces the earlier one.</summary>
    /// <param name="name">The attachment's name.</param>
    /// <param name="value">Any JSON value, up to 64 KiB as UTF-8 text.</param>
    /// <exception cref="ArgumentException">The value is larger than 64 KiB.</exception>
    public abstract void Attach(string name, JsonNode? value);

    /// <summary>Stops the run on all drones, for example when the test has used up its data. The verdict is <c>aborted</c>.</summary>
    /// <param name="reason">Why, for the first sentence of the report. Only the first reason of a run counts.</param>
    /// <remarks>It returns at once. This drone starts no further iteration, and running ones have their grace.</remarks>
    public abstract void StopRun(string reason);

    /// <summary>Passes all requests through a handler before they are measured, for example to sign them. The handler added first is the outermost.</summary>
    /// <param name="create">Creates the handler of a user. It is disposed with the user.</param>
    /// <remarks>Call it in <see cref="ILoadTest.SetUpAsync"/>.</remarks>
    public abstract void AddHttpHandler(Func<VirtualUser, DelegatingHandler> create);

    /// <summary>
    /// Gives all requests to the target a bearer token, one for each drone. Orca gets it before the load, and renews it in the
    /// background.
    /// </summary>
    /// <param name="getToken">
    /// Returns a token and how long it is valid, or null for the lifetime of a JWT. It gets a user whose requests aren't measured.
    /// </param>
    /// <remarks>Call it in <see cref="ILoadTest.SetUpAsync"/>.</remarks>
    public abstract void UseToken(Func<VirtualUser, CancellationToken, ValueTask<(string Token, TimeSpan? Lifetime)>> getToken);

    /// <summary>Sends all requests to a handler instead of the network, such as that of a <c>WebApplicationFactory</c>.</summary>
    /// <param name="transport">The handler, which all users of the scenario share. Orca disposes it.</param>
    /// <remarks>Call it in <see cref="ILoadTest.SetUpAsync"/>.</remarks>
    public abstract void UseHttpTransport(HttpMessageHandler transport);

    /// <summary>Deals the rows of a <see cref="DataFeed.Unique"/> feed to the drones. Default: evenly.</summary>
    /// <param name="rows">The number of rows.</param>
    /// <returns>How many rows each drone gets, and how many of them each has used in earlier runs of a comparison or a search.</returns>
    protected internal virtual (int[] Counts, long Used) DealRows(int rows) => (Deal.Evenly(rows, Drone.Count), 0);
}

/// <summary>A drone's index in its swarm. It never changes during a run.</summary>
/// <param name="Index">The index, from 0 to <paramref name="Count"/> − 1.</param>
/// <param name="Count">The number of drones at the start of the run, at least 1.</param>
public sealed record DroneInfo(int Index, int Count);
