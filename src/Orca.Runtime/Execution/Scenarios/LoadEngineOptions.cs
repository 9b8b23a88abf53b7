using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Orca.Execution.Platform;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Scenarios;

/// <summary>The input of the load engine.</summary>
internal sealed record LoadEngineOptions
{
    public required string RunId { get; init; }

    /// <summary>The plan, with a seed.</summary>
    public required RunPlan Plan { get; init; }

    /// <summary>The tests, in the order of the plan's scenarios.</summary>
    public required IReadOnlyList<ScenarioTest> Tests { get; init; }

    public required DroneInfo Drone { get; init; }

    /// <summary>The number of this drone in the stamps of queues.</summary>
    public ulong Sender { get; init; }

    /// <summary>How this drone replaces another, or null if it takes part from the start.</summary>
    public Plans.Schedule.LateStart? Late { get; init; }

    /// <summary>This drone's location, or null.</summary>
    public string? Location { get; init; }

    /// <summary>The location of each drone by its index, or null if the plan has no locations.</summary>
    public IReadOnlyList<string?>? DroneLocations { get; init; }

    /// <summary>The folder with the data files of the tests. Default: the one beside this program.</summary>
    public string DataFolder { get; init; } = Execution.DataFolder.OfThisProgram;

    /// <summary>The results of the swarm's setup, by scenario.</summary>
    public IReadOnlyDictionary<string, string> SwarmState { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>What the setups have shared.</summary>
    public SharedValues Shared { get; init; } = new();

    /// <inheritdoc cref="RunSpec.Rows"/>
    public FeedPositions? Rows { get; init; }

    public required Recorder Recorder { get; init; }

    /// <summary>Hides secrets in attachments.</summary>
    public SecretMask Mask { get; init; } = SecretMask.None;

    /// <summary>The secrets of the drone by name, for headers and passwords of the plan.</summary>
    public IReadOnlyDictionary<string, string> Secrets { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The hosts that users may send requests to. Default: all.</summary>
    public TargetRules Targets { get; init; } = TargetRules.Any;

    public required TimeProvider Clock { get; init; }

    /// <summary>Creates the meter on which .NET counts the requests. Default: .NET's own.</summary>
    public IMeterFactory? HttpMeters { get; init; }

    /// <summary>The threads that the engine runs on. Default: its own and the thread pool.</summary>
    public Dispatcher? Dispatcher { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>Gets the reason, without secrets, when a test stops its run.</summary>
    public Action<string>? StoppedByTest { get; init; }

    /// <summary>Gets the <see cref="LimitKind"/> when the process has run out of something, and ends its load.</summary>
    public Action<string>? LimitMet { get; init; }
}

/// <summary>A test instance and the scenario that it runs for.</summary>
/// <param name="Scenario">The scenario.</param>
/// <param name="Test">The test, created for this scenario only.</param>
/// <param name="Parameters">The parameters of the plan and the scenario, with secrets.</param>
/// <param name="Logger">The logger of the test.</param>
internal sealed record ScenarioTest(Scenario Scenario, ILoadTest Test, IConfiguration Parameters, ILogger Logger)
{
    public Http.HttpSetUp? HttpSetUp { get; init; }

    /// <summary>Gets the services from which users get their scopes.</summary>
    public IServiceProvider? Services { get; init; }

    /// <summary>Gets what starts the test's hosted services, or null.</summary>
    public Func<IServiceProvider, LoadTestContext, CancellationToken, Task>? StartHosted { get; init; }

    public Func<CancellationToken, Task>? StopHosted { get; init; }

    /// <summary>Gets whether starting a user is measured, as a step.</summary>
    public bool StartsUsers { get; init; } = Implements(Test, nameof(ILoadTest.StartUserAsync));

    /// <summary>Returns whether a test has its own version of a method of <see cref="ILoadTest"/>.</summary>
    public static bool Implements(ILoadTest test, string hook)
    {
        var map = test.GetType().GetInterfaceMap(typeof(ILoadTest));
        return map.TargetMethods[Array.FindIndex(map.InterfaceMethods, method => method.Name == hook)]?.DeclaringType != typeof(ILoadTest);
    }
}

/// <summary>A test that only sends the requests of a URL or a .http file.</summary>
internal interface ITestWithoutCode : ILoadTest;
