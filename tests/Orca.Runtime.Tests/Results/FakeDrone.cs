using System.Net.Sockets;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>A drone with measurements set by the test.</summary>
internal sealed class FakeDrone
{
    private readonly RunPlan _plan;
    private readonly ScenarioMeasurement[] _measured;
    private readonly ScenarioMeasurement[] _warmUp;
    private readonly Histogram _schedulingDelay;
    private long _sequence;

    public FakeDrone(RunPlan plan, string id, string life = "i1")
    {
        (_plan, Id, Life) = (plan, id, life);
        _measured = [.. plan.Scenarios.Select(_ => new ScenarioMeasurement(plan.Precision))];
        _warmUp = [.. plan.Scenarios.Select(_ => new ScenarioMeasurement(plan.Precision))];
        _schedulingDelay = new(plan.Precision);
    }

    public string Id { get; }

    public string Life { get; }

    public MemberKey Key => new(Id, Life);

    public int Users { get; set; }

    /// <summary>The used share of the machine's processors. The drone itself uses a quarter of all processors.</summary>
    public double MachineShare { get; set; } = 0.5;

    /// <summary>The share of the time in which threads were blocked.</summary>
    public double BlockedShare { get; set; }

    public List<Attachment> Attachments { get; } = [];

    public ScenarioMeasurement this[int scenario] => _measured[scenario];

    /// <summary>Creates errors of one kind, as the recorder does.</summary>
    public static ErrorCount Error(long count, string message, string? request = null, string? cause = null)
    {
        var facts = new ErrorFacts { Message = message, Request = request, Cause = cause };
        return new(count, facts.Text) { Facts = facts };
    }

    public ScenarioMeasurement WarmUpOf(int scenario) => _warmUp[scenario];

    /// <summary>Adds finished iterations with the same duration.</summary>
    public FakeDrone Iterate(int count, double milliseconds = 10, int scenario = 0, string? error = null, double late = 0.1, bool warmUp = false)
    {
        var set = (warmUp ? _warmUp : _measured)[scenario];
        set.Started += count;
        var open = _plan.Scenarios[scenario].Load.Any(stage => stage is RateStage);
        for (var i = 0; i < count; i++)
        {
            (error is null ? set.ResponseOk : set.ResponseFailed).Record(Nanoseconds(milliseconds + (open ? late : 0)));
            (error is null ? set.ServiceOk : set.ServiceFailed).Record(Nanoseconds(milliseconds));
            if (open)
            {
                set.Lateness.Record(Nanoseconds(late));
            }
        }

        if (error is not null && count > 0)
        {
            set.Errors[error] = Error((set.Errors.GetValueOrDefault(error)?.Count ?? 0) + count, $"a message of {error}");
        }

        return this;
    }

    public FakeDrone Step(string name, int count, double milliseconds = 5, int failed = 0, int scenario = 0)
    {
        if (!_measured[scenario].Steps.TryGetValue(name, out var step))
        {
            _measured[scenario].Steps.Add(name, step = new(_plan.Precision));
        }

        step.Ok += count - failed;
        step.Failed += failed;
        for (var i = 0; i < count; i++)
        {
            step.Service.Record(Nanoseconds(milliseconds));
        }

        if (failed > 0)
        {
            step.Errors["Refused"] = Error(failed, "no\nluck");
        }

        return this;
    }

    /// <summary>Adds requests to a step, as the recorder does.</summary>
    /// <param name="step">The step.</param>
    /// <param name="count">The number of requests.</param>
    /// <param name="result">The status code, or the error kind if there was no response.</param>
    /// <param name="detail">The response's body, or the error's message.</param>
    /// <param name="request">The method and the address.</param>
    /// <param name="scenario">The scenario.</param>
    /// <param name="waited">How many milliseconds each request waited for an HTTP/2 stream.</param>
    public FakeDrone Requests(string step, int count, string result, string detail = "", string request = "GET http://shop.test/products", int scenario = 0, double waited = 0)
    {
        var set = _measured[scenario];
        if (!set.Steps.TryGetValue(step, out var measured))
        {
            set.Steps.Add(step, measured = new(_plan.Precision));
        }

        var http = measured.Http ??= new(_plan.Precision);
        http.Requests += count;
        for (var i = 0; waited > 0 && i < count; i++)
        {
            http.Waited.Record(Nanoseconds(waited));
        }

        var status = int.TryParse(result, out var code) ? code : 0;
        if (status > 0)
        {
            http.Statuses[status] = http.Statuses.GetValueOrDefault(status) + count;
        }
        else
        {
            http.Broken += count;
        }

        if (status is 0 or >= 400)
        {
            var cause = detail.Contains("refused", StringComparison.OrdinalIgnoreCase) ? nameof(SocketError.ConnectionRefused) : null;
            http.Errors[result] = Error((http.Errors.GetValueOrDefault(result)?.Count ?? 0) + count, detail, request, cause);
        }

        return this;
    }

    public FakeDrone UserTime(double seconds, int scenario = 0)
    {
        _measured[scenario].UserTime += TimeSpan.FromSeconds(seconds);
        return this;
    }

    public FakeDrone SchedulingDelay(int count, double milliseconds)
    {
        for (var i = 0; i < count; i++)
        {
            _schedulingDelay.Record(Nanoseconds(milliseconds));
        }

        return this;
    }

    public Snapshot Cut(double seconds, bool final = false) => new()
    {
        Header = new(Id, Life, 0, ++_sequence, TimeSpan.FromSeconds(seconds), final),
        Scenarios = [.. _plan.Scenarios.Select((scenario, i) => new ScenarioSnapshot { Name = scenario.Name, Measured = Copy(_measured[i]), WarmUp = Copy(_warmUp[i]), Users = final ? 0 : Users })],
        Health = new()
        {
            Processor = TimeSpan.FromSeconds(seconds / 2),
            Elapsed = TimeSpan.FromSeconds(seconds),
            Processors = 2,
            MachineBusy = TimeSpan.FromSeconds(seconds * 2 * MachineShare),
            MachineTotal = TimeSpan.FromSeconds(seconds * 2),
            GcPause = TimeSpan.FromMilliseconds(seconds),
            Blocked = TimeSpan.FromSeconds(seconds * BlockedShare),
            WorkingSet = 100 << 20,
            SchedulingDelay = Copy(_schedulingDelay),
        },
        Attachments = [.. Attachments],
    };

    private ScenarioMeasurement Copy(ScenarioMeasurement set)
    {
        var copy = new ScenarioMeasurement(_plan.Precision);
        copy.Add(set);
        return copy;
    }

    private Histogram Copy(Histogram histogram)
    {
        var copy = new Histogram(_plan.Precision);
        copy.Add(histogram);
        return copy;
    }

    private static long Nanoseconds(double milliseconds) => (long)(milliseconds * 1e6);
}
