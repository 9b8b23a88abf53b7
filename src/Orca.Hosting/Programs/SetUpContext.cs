using Microsoft.Extensions.Configuration;
using Orca.Plans;

namespace Orca;

/// <summary>
/// What the <c>SetUp</c> of a <see cref="LoadTest"/> knows of its run, and how it passes values to the users. Thread-safe.
/// </summary>
public sealed class SetUpContext
{
    private readonly Lock _lock = new();
    private readonly Func<string, string?> _findSecret;

    internal SetUpContext(RunPlan plan, Func<string, string?> findSecret)
    {
        (Plan, _findSecret) = (plan, findSecret);
        var values = plan.Parameters.ToDictionary(
            pair => pair.Key, pair => pair.Value.Secret is { } name ? findSecret(name) : pair.Value.Text);
        Parameters = new ConfigurationBuilder().AddInMemoryCollection(values).Build();
    }

    /// <summary>Gets the address of the system under load, also if <c>--target</c> sets it, or <see langword="null"/>.</summary>
    public Uri? Target => Plan.Target;

    /// <summary>Gets the plan's parameters. Secrets come from the environment of this process, and are missing if it lacks them.</summary>
    public IConfiguration Parameters { get; }

    /// <summary>Gets the plan with the values that were shared so far.</summary>
    internal RunPlan Plan { get; private set; }

    internal SecretMask Mask => SecretMask.For(Plan, _findSecret);

    /// <summary>
    /// Gives all users a value, which they get from <see cref="LoadTestContext.FromSetUp"/>. It is masked like a secret.
    /// </summary>
    /// <param name="name">The value's name: up to 80 letters, digits, <c>-</c>, <c>_</c>, and <c>.</c>. Case doesn't matter.</param>
    /// <param name="value">The value, of up to 16,384 characters. On a swarm, it crosses Redis.</param>
    /// <exception cref="ArgumentException">The name isn't valid, or the value is too long or one too many.</exception>
    public void Share(string name, string value)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(value);
        lock (_lock)
        {
            var plan = SetUpValues.With(Plan, name, value);
            Plan = SetUpValues.Check(plan, name, value) is { } fault ? throw new ArgumentException(fault) : plan;
        }
    }
}
