using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Orca.TestKit;

namespace Orca.Tests;

/// <summary>A virtual user that runs steps at once and notes which form was called.</summary>
internal sealed class RecordingUser(long id = 0, long iteration = 0, int seed = 0, DroneInfo? drone = null) : PartialUser
{
    private readonly RecordingStep _step = new();

    public List<string> Calls { get; } = [];

    public override long Id => id;

    public override long Iteration => iteration;

    public override Random Random { get; } = new(seed);

    public override LoadTestContext Context { get; } = new DroneContext(drone ?? new(0, 1));

    public override object? State { get; set; }

    public override HttpClient Http => throw new NotSupportedException();

    public override ValueTask StepAsync(string name, Func<CancellationToken, ValueTask> action)
    {
        Calls.Add("ct");
        return action(default);
    }

    public override ValueTask StepAsync(string name, Func<Step, CancellationToken, ValueTask> action)
    {
        Calls.Add("step");
        return action(_step, default);
    }

    public override ValueTask<T> StepAsync<T>(string name, Func<CancellationToken, ValueTask<T>> action)
    {
        Calls.Add("ct→T");
        return action(default);
    }

    public override ValueTask<T> StepAsync<T>(string name, Func<Step, CancellationToken, ValueTask<T>> action)
    {
        Calls.Add("step→T");
        return action(_step, default);
    }

    public override ValueTask StepAsync<TState>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask> action)
    {
        Calls.Add("state");
        return action(state, _step, default);
    }

    public override ValueTask<T> StepAsync<TState, T>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask<T>> action)
    {
        Calls.Add("state→T");
        return action(state, _step, default);
    }

    public override bool Check(string name, bool passed) => passed;

    public override void Fail(string kind, string? message = null) => Calls.Add($"fail {kind}");

    public override void Count(string metric, long amount = 1) => Calls.Add($"count {metric} {amount}");

    public override void Gauge(string metric, double value) => throw new NotSupportedException();

    public override void Record(string metric, long value) => Calls.Add($"record {metric} {value}");

    public override void Record(string metric, double value) => Calls.Add($"record {metric} {value:0.0#}");

    public override ValueTask ThinkAsync(TimeSpan duration) => default;

    public override ValueTask ThinkAsync(TimeSpan min, TimeSpan max) => default;

    public override ValueTask PaceAsync(TimeSpan period) => default;

    private sealed class RecordingStep : Step
    {
        public override string Name => "step";

        public override HttpClient Http => throw new NotSupportedException();

        public override void Expect(params int[] statuses) => throw new NotSupportedException();

        public override void Expect(params string[] statuses) => throw new NotSupportedException();

        public override void Fail(string kind, string? message = null) => throw new NotSupportedException();
    }

    private sealed class DroneContext(DroneInfo drone) : PartialContext
    {
        public override string RunId => throw new NotSupportedException();

        public override string Scenario => throw new NotSupportedException();

        public override Uri? Target => throw new NotSupportedException();

        public override IConfiguration Parameters => throw new NotSupportedException();

        public override DroneInfo Drone => drone;

        public override string? SwarmState => throw new NotSupportedException();

        public override T FromSetUp<T>(string name) => throw new NotSupportedException();

        public override ILogger Logger => throw new NotSupportedException();

        public override TimeProvider Clock => throw new NotSupportedException();

        public override DataFile Data(string file) => throw new NotSupportedException();

        public override void Attach(string name, JsonNode? value) => throw new NotSupportedException();
    }
}
