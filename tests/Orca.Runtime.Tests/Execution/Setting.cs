using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orca.Plans;

namespace Orca.Tests.Execution;

/// <summary>The settings of a test's plan and drone.</summary>
internal sealed record Setting
{
    /// <summary>The name of the drone's only secret.</summary>
    public const string SecretName = "key";

    public const string Secret = "S3cretOfTheDrone";

    public int Rank { get; init; }

    public int Drones { get; init; } = 1;

    public int MaxUsers { get; init; } = 100;

    public TimeSpan WarmUp { get; init; }

    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(30);

    public TimeSpan Pace { get; init; }

    /// <summary>Gets how long another scenario, which isn't run, keeps the run going.</summary>
    public TimeSpan? RunLasts { get; init; }

    /// <summary>Gets where the feeds begin, as in a series.</summary>
    public FeedPositions? Rows { get; init; }

    public Uri? Target { get; init; }

    public HttpSettings Http { get; init; } = new();

    public TraceSettings? Traces { get; init; }

    /// <summary>Gets what hides secrets in all that a real engine records.</summary>
    public Func<string, string>? Mask { get; init; }

    public IConfigurationRoot? Parameters { get; init; }

    public IServiceProvider? Services { get; init; }

    public ILogger Logger { get; init; } = NullLogger.Instance;

    public string DataFolder { get; init; } = Orca.Execution.DataFolder.OfThisProgram;

    /// <inheritdoc cref="DrivenDispatcher.HasOneThread"/>
    public bool HasOneThread { get; init; }

    public FakeTimeProvider? Clock { get; init; }
}
