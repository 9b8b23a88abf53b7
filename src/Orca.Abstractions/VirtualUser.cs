using System.ComponentModel;
using System.Net.WebSockets;

namespace Orca;

/// <summary>A simulated user with its own ID, random numbers, cookies, and state. Thread-safe, except for <see cref="Random"/>.</summary>
/// <remarks>
/// A user runs one iteration at a time. Use fixed texts as names of steps, checks, error kinds, and metrics. A scenario keeps up to
/// 1,000 names of each; more are counted as <c>(other)</c>, and the report says so.
/// </remarks>
public abstract class VirtualUser
{
    /// <summary>Gets the user's number, from 0, unique for the scenario in the whole swarm.</summary>
    public abstract long Id { get; }

    /// <summary>Gets the user's number, from 0, unique across all scenarios and drones. Use it to give each user an account.</summary>
    /// <remarks>
    /// The planned users of closed load come first, without gaps, in the order of the scenarios that run. Those of a rate, and those
    /// added by hand, follow with gaps.
    /// </remarks>
    public virtual long IdInRun => Id;

    /// <summary>
    /// Gets the number of the iteration, from 0. With a rate or shared iterations, it's unique for the scenario in the whole swarm.
    /// Otherwise, it counts this user's iterations.
    /// </summary>
    /// <remarks>A user of a timed stage that moves to another drone, because its own is lost or stopped, counts from 0 again.</remarks>
    public abstract long Iteration { get; }

    /// <summary>Gets the number of the row that a <see cref="DataFeed.Circular"/> feed returns in this iteration, from 0.</summary>
    /// <remarks>Default: <see cref="Id"/> + <see cref="Iteration"/>.</remarks>
    protected internal virtual long Place => Id + Iteration;

    /// <summary>Gets random numbers. Each iteration gets the same ones in every run with the same plan and seed.</summary>
    /// <remarks>Not thread-safe.</remarks>
    public abstract Random Random { get; }

    /// <summary>Gets the user's run, scenario, and drone.</summary>
    public abstract LoadTestContext Context { get; }

    /// <summary>Gets or sets the test's state for this user. Default: <see langword="null"/>.</summary>
    public abstract object? State { get; set; }

    /// <summary>Gets the services of a scope for the current iteration, such as a <c>DbContext</c>.</summary>
    /// <remarks>
    /// Orca creates the scope at its first use, and disposes it after the iteration, outside the measured time. In the user's start and
    /// stop, it is one scope that lasts until the user has stopped.
    /// </remarks>
    public abstract IServiceProvider Services { get; }

    /// <summary>Gets this user's HTTP client, which measures every request. It has its own cookies, the target as the base address, and a timeout (default: 30 s).</summary>
    /// <remarks>
    /// A request counts in the step whose action sent it, also in parallel branches, or in <c>(http)</c> outside any step.
    /// Do not dispose it.
    /// </remarks>
    public abstract HttpClient Http { get; }

    /// <summary>Gets the handler that measures this user's requests, for a gRPC channel, SignalR, or another client.</summary>
    /// <remarks>
    /// It has the cookies, connections, and timeout of <see cref="Http"/>, but not its <c>DefaultRequestHeaders</c>.
    /// Disposing it does nothing.
    /// </remarks>
    public abstract HttpMessageHandler HttpHandler { get; }

    /// <summary>
    /// Gets the handler for the requests that carry a stream whose messages a client counts with <see cref="OpenStream"/>.
    /// </summary>
    /// <remarks>
    /// It is like <see cref="HttpHandler"/>, but counts no messages, and has no timeout. Its requests don't interrupt think time, and may
    /// be canceled or get 404, as polls do when a connection ends.
    /// </remarks>
    public virtual HttpMessageHandler StreamHandler => HttpHandler;

    /// <summary>Gets this user's cookies.</summary>
    public abstract UserCookies Cookies { get; }

    /// <summary>Gets what a client for pages needs from this user's run.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public abstract PageMeter PageMeter { get; }

    /// <summary>Gets where the HTTP clients that users share find the one that calls them.</summary>
    protected static AsyncLocal<VirtualUser?>? HttpCaller => CallerHandler.Caller;

    /// <summary>Expects error statuses for the requests that follow in this iteration, so that they don't count as failed.</summary>
    /// <param name="statuses">The statuses, such as 404, or 302 for a redirect to a login page.</param>
    public abstract void Expect(params int[] statuses);

    /// <summary>Expects error statuses for the requests that follow in this iteration, so that they don't count as failed.</summary>
    /// <param name="statuses">
    /// A status such as <c>404</c>, <c>5xx</c>, or <c>grpc:NotFound</c>; <c>timeout</c> for a request that is canceled or times out;
    /// <c>no-response</c> for any missing or broken response; or <c>graphql</c> for GraphQL errors.
    /// </param>
    public abstract void Expect(params string[] statuses);

    /// <summary>
    /// Sets the account with which this user logs in from now on, by the scheme of <c>--auth</c> or the plan's <c>http.auth</c>.
    /// </summary>
    /// <param name="name">The account's name, such as <c>ada</c>, <c>CORP\ada</c>, or <c>ada@CORP.EXAMPLE</c>.</param>
    /// <param name="password">Its password.</param>
    /// <remarks>A change keeps the user's cookies. Except with OAuth 2, it closes its connections.</remarks>
    /// <exception cref="InvalidOperationException">The plan has no <c>http.auth</c>.</exception>
    public abstract void UseAccount(string name, string password);

    /// <summary>Gets a bearer token for this user's requests to the target, and renews it in the background until the user stops.</summary>
    /// <param name="getToken">
    /// Returns a token and how long it is valid, or null for the lifetime of a JWT. It gets a stand-in with the user's ID and cookies,
    /// whose requests aren't measured.
    /// </param>
    /// <param name="ct">The token of the start.</param>
    /// <remarks>Call it in the user's start. The wait counts in no measured time.</remarks>
    public abstract ValueTask UseTokenAsync(
        Func<VirtualUser, CancellationToken, ValueTask<(string Token, TimeSpan? Lifetime)>> getToken, CancellationToken ct);

    /// <summary>Counts the user's next request under an endpoint of your choice, instead of the one that follows from its address.</summary>
    /// <param name="endpoint">A fixed text, such as <c>GET /users/{name}</c>.</param>
    public abstract void NameNextRequest(string endpoint);

    /// <summary>
    /// Runs and times an action as a step. If it throws, the step fails, with the exception's type as the error kind, and the exception
    /// is rethrown. A failed request fails the step and the iteration too.
    /// </summary>
    /// <param name="name">The step's name.</param>
    /// <param name="action">The action.</param>
    public abstract ValueTask StepAsync(string name, Func<CancellationToken, ValueTask> action);

    /// <inheritdoc cref="StepAsync(string, Func{CancellationToken, ValueTask})"/>
    public abstract ValueTask StepAsync(string name, Func<Step, CancellationToken, ValueTask> action);

    /// <inheritdoc cref="StepAsync(string, Func{CancellationToken, ValueTask})"/>
    /// <returns>The action's result.</returns>
    public abstract ValueTask<T> StepAsync<T>(string name, Func<CancellationToken, ValueTask<T>> action);

    /// <inheritdoc cref="StepAsync{T}(string, Func{CancellationToken, ValueTask{T}})"/>
    public abstract ValueTask<T> StepAsync<T>(string name, Func<Step, CancellationToken, ValueTask<T>> action);

    /// <summary>Runs and times an action as a step and passes a state to it, so a static lambda allocates nothing.</summary>
    /// <param name="name">The step's name.</param>
    /// <param name="state">The state for the action.</param>
    /// <param name="action">The action.</param>
    public abstract ValueTask StepAsync<TState>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask> action);

    /// <inheritdoc cref="StepAsync{TState}(string, TState, Func{TState, Step, CancellationToken, ValueTask})"/>
    /// <returns>The action's result.</returns>
    public abstract ValueTask<T> StepAsync<TState, T>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask<T>> action);

    /// <summary>Asks again and again until something is done, such as a job. That is one step, whose time includes the waits.</summary>
    /// <param name="name">The step's name.</param>
    /// <param name="isDone">Asks once. Its token is canceled at the timeout. An exception ends the polling, and fails the step.</param>
    /// <param name="every">The wait between an answer and the next question.</param>
    /// <param name="timeout">The time after which the step fails.</param>
    /// <exception cref="TimeoutException">It wasn't done in time.</exception>
    public virtual ValueTask PollAsync(string name, Func<CancellationToken, ValueTask<bool>> isDone, TimeSpan every, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(isDone);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(every, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        return StepAsync(name, new Polling(isDone, every, timeout, Context.Clock).RunAsync);
    }

    /// <summary>
    /// Counts whether a condition holds. A false check doesn't fail the iteration, but a threshold such as <c>checks &gt; 99%</c> can
    /// fail the run.
    /// </summary>
    /// <param name="name">The check's name.</param>
    /// <param name="passed">Whether the condition holds.</param>
    /// <returns><paramref name="passed"/>.</returns>
    public abstract bool Check(string name, bool passed);

    /// <summary>Marks the iteration as failed, without throwing. Only the first failure of an iteration counts.</summary>
    /// <param name="kind">The error kind that the report counts: a fixed text, without data.</param>
    /// <param name="message">Details. The report shows the first message of each kind.</param>
    public abstract void Fail(string kind, string? message = null);

    /// <summary>Stops the user after this iteration, and starts it again before its next one. Call it when a connection or session is lost.</summary>
    /// <remarks>
    /// The user keeps its ID, and runs its start code, such as a login, again. Its state is disposed, and <see cref="Http"/> is a new
    /// client without cookies. A call outside an iteration does nothing.
    /// </remarks>
    public abstract void Restart();

    /// <summary>Adds to a custom counter. The report shows the sum over the swarm.</summary>
    /// <remarks>A sum beyond the range of <see cref="long"/> wraps around.</remarks>
    /// <param name="metric">The counter's name.</param>
    /// <param name="amount">The amount to add.</param>
    public abstract void Count(string metric, long amount = 1);

    /// <summary>Sets a custom gauge. The report shows its last, minimum, and maximum value.</summary>
    /// <param name="metric">The gauge's name.</param>
    /// <param name="value">The value, in any unit.</param>
    public abstract void Gauge(string metric, double value);

    /// <summary>Records a value in a custom distribution, which is merged exactly over the swarm.</summary>
    /// <param name="metric">The distribution's name.</param>
    /// <param name="value">The value, in any unit. Negative values are recorded as 0, and the report counts them.</param>
    public abstract void Record(string metric, long value);

    /// <summary>Records a decimal value in a custom distribution, in steps of one millionth. Use either whole numbers or decimals for a metric.</summary>
    /// <param name="metric">The distribution's name.</param>
    /// <param name="value">The value, at most 3.6 million. Negative values are recorded as 0, and larger ones as the largest. The report counts both.</param>
    public virtual void Record(string metric, double value) => Record(metric, (long)Math.Round(value));

    /// <inheritdoc cref="Record(string, double)"/>
    public void Record(string metric, decimal value) => Record(metric, (double)value);

    /// <summary>Records a time in a custom distribution. Thresholds compare it with times: <c>metric.first.p95 &lt; 500ms</c>.</summary>
    /// <param name="metric">The distribution's name. Use it only for times.</param>
    /// <param name="value">The time.</param>
    public virtual void Record(string metric, TimeSpan value) => Record(metric, value.TotalMilliseconds);

    /// <summary>Waits as a person would. The time counts for the iteration but for no step. Throws if the run is cut short.</summary>
    /// <param name="duration">The time to wait.</param>
    public abstract ValueTask ThinkAsync(TimeSpan duration);

    /// <summary>Waits as a person would, for a random time between two limits.</summary>
    /// <param name="min">The minimum time.</param>
    /// <param name="max">The maximum time.</param>
    public abstract ValueTask ThinkAsync(TimeSpan min, TimeSpan max);

    /// <summary>Waits until a period has passed since the start of the iteration. Returns immediately if it has already passed.</summary>
    /// <remarks>
    /// Unlike a scenario's <c>pace</c>, this wait is think time, and an iteration that throws before this call doesn't wait.
    /// </remarks>
    /// <param name="period">The period.</param>
    public abstract ValueTask PaceAsync(TimeSpan period);

    /// <summary>Opens a WebSocket with the cookies and headers of <see cref="Http"/>. Orca closes it when the user stops.</summary>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <remarks>If the connection is lost, one iteration fails, and the user starts again after a pause.</remarks>
    public Task<UserSocket> ConnectWebSocketAsync(string address, CancellationToken ct) => ConnectWebSocketAsync(address, null, ct);

    /// <summary>Opens a WebSocket as <see cref="ConnectWebSocketAsync(string, CancellationToken)"/> does, with options.</summary>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="configure">Sets subprotocols, compression, or further headers.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    public abstract Task<UserSocket> ConnectWebSocketAsync(
        string address, Action<ClientWebSocketOptions>? configure, CancellationToken ct);

    /// <summary>Begins to measure a stream that Orca can't see by itself.</summary>
    /// <param name="name">The stream's name: a fixed text.</param>
    /// <param name="connection">
    /// The client, if the stream is a whole connection. Orca then disposes it when the user stops. If the connection is lost, one
    /// iteration fails, and the user starts again after a pause.
    /// </param>
    public abstract StreamMeter OpenStream(string name, IAsyncDisposable? connection = null);

    /// <summary>Only receives, until the plan no longer wants the user. That is think time, and the messages decide the verdict.</summary>
    /// <param name="ct">The iteration's token.</param>
    /// <exception cref="IOException">A connection of the user is lost.</exception>
    public virtual ValueTask ListenAsync(CancellationToken ct) => new(Task.Delay(Timeout.InfiniteTimeSpan, Context.Clock, ct));

    /// <summary>Listens with a client that polls: calls a function again and again, for as long as the user should receive.</summary>
    /// <remarks>Until its token is canceled, an exception of the function fails the iteration.</remarks>
    /// <param name="poll">Waits for messages, and reports them. Its token is canceled 0.5 s after the listening has ended.</param>
    /// <param name="ct">The iteration's token.</param>
    public virtual ValueTask ListenAsync(Func<CancellationToken, ValueTask> poll, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(poll);
        return PollingListener.RunAsync(this, poll, ct);
    }

    /// <summary>
    /// Returns a short text with the time and the sender, to put into a message. Its receivers pass it to <see cref="Received"/>, also on
    /// other drones.
    /// </summary>
    /// <param name="channel">The name in <c>delivery.chat.p99</c>: at most 40 ASCII letters, digits, hyphens, and underscores.</param>
    public abstract string Stamp(string channel);

    /// <summary>Says that a message of a declared queue wasn't accepted, as after a 429, so that nobody waits for it.</summary>
    /// <param name="stamp">The <see cref="Stamp"/>, or a text that contains it.</param>
    public abstract void Withdraw(string stamp);

    /// <summary>Records the delay of a message with a <see cref="Stamp"/>, and finds those lost, repeated, or out of order.</summary>
    /// <param name="message">The stamp, or a text that contains it.</param>
    public abstract void Received(string? message);

    /// <summary>Gets the number of this user's next row of a <see cref="DataFeed.Unique"/> feed. Default: a new row.</summary>
    /// <param name="feed">The feed.</param>
    /// <param name="takeNew">Takes a row that no user has had.</param>
    protected internal virtual int TakeRow(object feed, Func<VirtualUser, int> takeNew) => takeNew(this);

    /// <summary>Notes the row that a feed has given this user, so that the report can name the account of a refused log-in.</summary>
    /// <param name="row">The number of the row, from 1.</param>
    /// <param name="file">The data file, or <see langword="null"/> if the rows didn't come straight from one.</param>
    protected internal abstract void NoteRow(int row, string? file);
}
