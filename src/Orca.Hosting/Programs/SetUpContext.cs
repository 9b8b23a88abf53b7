using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Http;
using Orca.Execution.Scenarios;
using Orca.Plans;

namespace Orca;

/// <summary>
/// Gives the <c>SetUp</c> and <c>TearDown</c> of a <see cref="LoadTest"/> the target and an HTTP client, and passes values to the users.
/// Thread-safe.
/// </summary>
public sealed class SetUpContext
{
    private readonly Func<string, string?> _findSecret;
    private SetUpClient? _client;

    internal SetUpContext(RunPlan plan, Func<string, string?> findSecret)
    {
        (Plan, _findSecret) = (plan, findSecret);
        var values = plan.Parameters.ToDictionary(
            pair => pair.Key, pair => pair.Value.Secret is { } name ? findSecret(name) : pair.Value.Text);
        Parameters = new ConfigurationBuilder().AddInMemoryCollection(values).Build();
    }

    /// <summary>Gets the address of the system under load, also if <c>--target</c> sets it, or <see langword="null"/>.</summary>
    public Uri? Target => Plan.Target;

    /// <summary>Gets the plan's parameters. A secret is missing unless the environment or the user secrets here have it.</summary>
    public IConfiguration Parameters { get; }

    /// <inheritdoc cref="LoadTestContext.Http" path="/summary"/>
    /// <remarks>
    /// It has its own cookies, which it keeps for the teardown, and the headers, handlers, and account of the first scenario's first
    /// user. To send a request without the token, give it an empty <c>Authorization</c> header. Do not dispose it.
    /// </remarks>
    public HttpClient Http => LazyInitializer.EnsureInitialized(ref _client, () => new(DescribeRun(), Plan.Scenarios[0])).Http;

    /// <summary>Gets the program's handlers, transport, and function for tokens, or null.</summary>
    internal HttpSetUp? HttpSetUp { get; init; }

    /// <summary>Gets the hosts that <see cref="Http"/> may reach.</summary>
    internal TargetRules Targets { get; init; } = TargetRules.Any;

    internal RunPlan Plan { get; }

    internal SharedValues Shared { get; } = new();

    internal SecretMask Mask => SecretMask.For(Spec, _findSecret);

    private RunSpec Spec => new(Plan) { Shared = Shared.All, LeaderTargets = Targets.Patterns };

    /// <summary>
    /// Gives all users a text, which they get from <see cref="LoadTestContext.FromSetUp(string)"/>. It is masked like a secret.
    /// </summary>
    /// <param name="name">The value's name: up to 80 letters, digits, <c>-</c>, <c>_</c>, and <c>.</c>. Case doesn't matter.</param>
    /// <param name="value">The value, of up to 16,384 characters. On a swarm, it crosses Redis.</param>
    /// <exception cref="ArgumentException">The name isn't valid, or the value is too long or one too many.</exception>
    public void Share(string name, string value) => Share<string>(name, value);

    /// <inheritdoc cref="LoadTestContext.Share" path="/*[not(self::remarks)]"/>
    public void Share<T>(string name, T value) => Shared.Add(SharedValue.Of(name, value));

    /// <summary>Returns a value that the setup has shared, for example to delete in the teardown what it has created.</summary>
    /// <inheritdoc cref="LoadTestContext.FromSetUp{T}" path="/*[not(self::summary)]"/>
    public T FromSetUp<T>(string name) => Shared.Read<T>(name);

    /// <inheritdoc cref="SetUpClient.CloseAsync"/>
    internal Task CloseHttpAsync() => _client?.CloseAsync() ?? Task.CompletedTask;

    private LoadEngineOptions DescribeRun()
    {
        var scenario = Plan.Scenarios[0];
        var secrets = scenario.Http.Secrets.Distinct().Where(name => _findSecret(name) is not null);
        return new()
        {
            RunId = "setup",
            Plan = Plan,
            Shared = Shared,
            Targets = TargetRules.Any.Within(Spec),
            Tests = [new(scenario, new LambdaTest((_, _) => default), Parameters, NullLogger.Instance) { HttpSetUp = HttpSetUp }],
            Drone = new(0, 1),
            Recorder = new(precision: 1, [scenario.Name]),
            Mask = Mask,
            Secrets = secrets.ToDictionary(name => name, name => _findSecret(name)!),
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
        };
    }
}
