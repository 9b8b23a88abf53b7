using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Orca.Execution.Http;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Scenarios;

/// <summary>The context that a test and its users get.</summary>
internal sealed class ScenarioContext(LoadEngineOptions options, ScenarioTest test, ScenarioLoad? load = null) : LoadTestContext
{
    private const int MaxAttachmentBytes = 64 * 1024;
    private const int MaxReasonCharacters = 500;

    private readonly ConcurrentDictionary<(string Name, Type Type), Lazy<object>> _shared = new();
    private SetUpClient? _client;

    public override string RunId => options.RunId;

    public override string Scenario => test.Scenario.Name;

    public override Uri? Target => options.Plan.Target;

    public override IConfiguration Parameters => test.Parameters;

    public override DroneInfo Drone => options.Drone;

    public override string? Location => options.Location;

    public override string? SwarmState => options.SwarmState.GetValueOrDefault(Scenario);

    public override ILogger Logger => test.Logger;

    public override TimeProvider Clock => options.Clock;

    public override HttpClient Http => Client.Http;

    protected override HttpMessageHandler UnmeasuredHandler => Client;

    private SetUpClient Client => LazyInitializer.EnsureInitialized(ref _client, () => new(options, test.Scenario, load));

    private ScenarioHttp OfUsers => load?.Http ?? throw new InvalidOperationException("Each drone needs its own handlers and transport. Add them in SetUpAsync.");

    /// <inheritdoc cref="SetUpClient.CloseAsync"/>
    public Task CloseHttpAsync() => _client?.CloseAsync() ?? Task.CompletedTask;

    public override void Share<T>(string name, T value)
    {
        if (load is not null)
        {
            throw new InvalidOperationException("Only the setup for the whole swarm can share a value. Call Share in SetUpSwarmAsync.");
        }

        var shared = SharedValue.Of(name, value);
        options.Shared.Add(shared);
        options.Mask.AddShared(shared);
    }

    // Users ask in each iteration, so a value is read once. Only the setup for the swarm can still replace it.
    public override T FromSetUp<T>(string name) => load is null
        ? options.Shared.Read<T>(name)
        : (T)_shared.GetOrAdd((name, typeof(T)), static (key, context) => context.ReadLater<T>(key.Name), this).Value;

    public override DataFile Data(string file) => DataFolder.Open(options.DataFolder, file);

    public override void AddHttpHandler(Func<VirtualUser, DelegatingHandler> create) => OfUsers.AddHandler(create);

    public override void UseToken(TokenFunction getToken) => OfUsers.UseToken(getToken);

    public override void UseHttpTransport(HttpMessageHandler transport) => OfUsers.UseTransport(transport);

    public override void StopRun(string reason)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        using var secrets = UserLoop.HideCurrentSecrets();

        // In this order, so that the leader has the reason before it sees that this drone is done.
        var text = PlainText.OneLine(Credentials.Hide(options.Mask.Hide(reason)));
        options.StoppedByTest?.Invoke($"{NameTable.Shorten(text, MaxReasonCharacters).TrimEnd('.', ' ')} (scenario '{Scenario}')");
        load?.Run.Stop();
        load?.Run.Dispatcher.WakeNow();
    }

    public override void Attach(string name, JsonNode? value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        using var secrets = UserLoop.HideCurrentSecrets();
        var json = value?.ToJsonString() ?? "null";
        var bytes = Encoding.UTF8.GetByteCount(json);
        if (bytes > MaxAttachmentBytes)
        {
            throw new ArgumentException(
                $"Attachment '{name}' of scenario '{Scenario}' has {bytes} bytes of JSON; at most {MaxAttachmentBytes} are kept. Attach a summary, and log the rest.",
                nameof(value));
        }

        if (!options.Recorder.Attach(Scenario, options.Mask.Hide(name), options.Mask.HideInJson(json)))
        {
            throw new InvalidOperationException(
                $"Attachment '{name}' of scenario '{Scenario}' is one too many: a drone keeps {Recorder.MostAttachments} in a run. Attach under fewer names.");
        }
    }

    protected override (int[] Counts, long Used) DealRows(int rows) =>
        (RowDeal.Deal(options.Plan, Drone.Count, rows, options.DroneLocations), options.Rows?.Unique ?? 0);

    private Lazy<object> ReadLater<T>(string name) => new(() => options.Shared.Read<T>(name)!);
}
