using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;

namespace Orca.Measurement;

/// <summary>The measurements of one scenario, either during the warm-up or after it. Cumulative.</summary>
internal class ScenarioMeasurement(int precision) : IMeasured<ScenarioMeasurement>
{
    /// <summary>The topic of the note that requests went to the proxy of the drone's machine.</summary>
    public const string ProxyNote = "proxy";

    /// <summary>Iterations started.</summary>
    public long Started;

    /// <summary>Arrivals for which no user was free.</summary>
    public long Dropped;

    /// <summary>Arrivals that the drone was too late for.</summary>
    public long Missed;

    /// <summary>Iterations abandoned at the end.</summary>
    public long Interrupted;

    /// <summary>The total time that users of closed load were active, in ticks.</summary>
    public long UserTicks;

    /// <summary>Times from the intended start to the end, of iterations that passed.</summary>
    public Histogram ResponseOk = new(precision);

    public Histogram ResponseFailed = new(precision);

    /// <summary>Times from the actual start to the end.</summary>
    public Histogram ServiceOk = new(precision);

    public Histogram ServiceFailed = new(precision);

    /// <summary>Times from the intended to the actual start of arrivals.</summary>
    public Histogram Lateness = new(precision);

    /// <summary>The iterations of <see cref="ResponseOk"/> that failed afterward, by a request that they didn't await.</summary>
    public long FailedLate;

    /// <summary>The failed iterations that ran to their end, and in which only requests failed.</summary>
    public long Survived;

    /// <summary>The failed requests that no iteration can be blamed for, and that no threshold covers.</summary>
    public long Strays;

    /// <summary>1 if .NET kept a drone from watching other clients.</summary>
    public long Unwatched;

    /// <summary>Requests that succeeded while users started before the load.</summary>
    public long AnsweredBeforeLoad;

    /// <summary>The new connections, or null if there were none.</summary>
    public ConnectionMeasurement? Connections;

    /// <summary>
    /// The interrupted iterations whose steps and requests count their own interruption. Of the others, any can be missing.
    /// </summary>
    public long InterruptedInPlace;

    /// <summary>Of those, the ones that only thought at that moment.</summary>
    public long InterruptedThinking;

    /// <summary>The interrupted iterations that had failed before.</summary>
    public long InterruptedFailed;

    /// <summary>Of those, the ones in <see cref="Uncovered"/>.</summary>
    public long InterruptedUncovered;

    /// <summary>The iterations that began in the warm-up and ended after it, without a failure after it.</summary>
    public long CarriedOk;

    /// <summary>The iterations that began in the warm-up and failed after it.</summary>
    public long CarriedFailed;

    /// <summary>The failed iterations whose failures all count in a threshold on a step or on requests.</summary>
    public long Covered;

    /// <summary>The iterations with think time, or null if there were none.</summary>
    public ThinkMeasurement? Thinking;

    /// <summary>The active times of the first arrivals, which met no backlog yet.</summary>
    public Histogram FirstArrivals = new(precision);

    public EdgeMeasurement? Edges;

    /// <summary>The users that tried to start, or null without a start.</summary>
    public StartMeasurement? Starting;

    public ListenerMeasurement? Listening;

    public PageMeasurement? Pages;

    public TokenMeasurement? Tokens;

    /// <summary>The iterations in <see cref="Uncovered"/> that only failed by statuses after which the same endpoint succeeded.</summary>
    public long Retried;

    /// <summary>The time in which users disposed the scopes of their iterations.</summary>
    public long DisposalTicks;

    /// <summary>1 if a request went to the plan's target.</summary>
    public long ReachedTarget;

    /// <summary>Where a request went before the first one to the target, or null.</summary>
    public string? OtherHost;

    /// <summary>The calls of <c>PaceAsync</c>, also those that came too late to wait.</summary>
    public long Paces;

    /// <summary>The sum of their periods.</summary>
    public long PacedTicks;

    /// <summary>The time for which the users of <c>users</c> stages waited for a thread: at first, and after think time or pace.</summary>
    public long QueuedTicks;

    /// <summary>Those of them that still waited for their first iteration when their time ended.</summary>
    public long NeverBegan;

    /// <summary>The figures of what has ended.</summary>
    public static FigureList<ScenarioMeasurement> Ends { get; } = new FigureList<ScenarioMeasurement>()
        .Count(5, static set => ref set.Interrupted)
        .Histogram(7, static set => ref set.ResponseOk)
        .Histogram(8, static set => ref set.ResponseFailed)
        .Histogram(9, static set => ref set.ServiceOk)
        .Histogram(10, static set => ref set.ServiceFailed)
        .Parts(12, static set => set.Errors)
        .Parts(13, static set => set.Steps)
        .Parts(14, static set => set.Checks)
        .Parts(15, static set => set.Metrics)
        .Parts(16, static set => set.Endpoints, inSeries: false)
        .Part(17, static set => ref set.Connections)
        .Parts(19, static set => set.Notes)
        .Count(20, static set => ref set.AnsweredBeforeLoad)
        .Count(21, static set => ref set.InterruptedInPlace)
        .Count(22, static set => ref set.InterruptedThinking)
        .Count(23, static set => ref set.InterruptedFailed)
        .Count(24, static set => ref set.InterruptedUncovered)
        .Count(25, static set => ref set.CarriedOk)
        .Count(26, static set => ref set.CarriedFailed)
        .Count(27, static set => ref set.Covered)
        .Parts(28, static set => set.Uncovered)
        .Parts(29, static set => set.Stuck)
        .Part(30, static set => ref set.Thinking)
        .Histogram(31, static set => ref set.FirstArrivals)
        .Part(32, static set => ref set.Edges)
        .Parts(33, static set => set.ErrorsWithoutTime)
        .Part(46, static set => ref set.Starting)
        .Parts(49, static set => set.Stages)
        .Parts(50, static set => set.Streams)
        .Parts(51, static set => set.Deliveries)
        .Part(52, static set => ref set.Listening)
        .Part(56, static set => ref set.Pages)
        .Part(60, static set => ref set.Tokens)
        .Count(70, static set => ref set.Retried)
        .Highest(71, static set => ref set.ReachedTarget, 1)
        .Text(72, static set => ref set.OtherHost)
        .Parts(73, static set => set.NamesInCode, inSeries: false)
        .Count(80, static set => ref set.DisposalTicks, SnapshotReader.MostTicks)
        .Parts(81, static set => set.Polls, inSeries: false)
        .Count(85, static set => ref set.QueuedTicks, SnapshotReader.MostTicks)
        .Count(86, static set => ref set.NeverBegan)
        .Count(87, static set => ref set.PacedTicks, SnapshotReader.MostTicks)
        .Count(88, static set => ref set.Paces)
        .Parts(90, static set => set.OtherClients, inSeries: false)
        .Count(92, static set => ref set.FailedLate)
        .Count(93, static set => ref set.Survived)
        .Count(94, static set => ref set.Strays)
        .Highest(95, static set => ref set.Unwatched, 1);

    /// <summary>The figures of what began, or never did. They are read last, so that no iteration ends in a snapshot that doesn't contain its start.</summary>
    public static FigureList<ScenarioMeasurement> Starts { get; } = new FigureList<ScenarioMeasurement>()
        .Count(2, static set => ref set.Started)
        .Count(3, static set => ref set.Dropped)
        .Count(4, static set => ref set.Missed)
        .Count(6, static set => ref set.UserTicks, SnapshotReader.MostTicks)
        .Histogram(11, static set => ref set.Lateness);

    public static FigureList<ScenarioMeasurement> Figures { get; } = Starts.And(Ends);

    /// <summary>The errors of iterations, by kind.</summary>
    public Dictionary<string, ErrorCount> Errors { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The failed iterations that aren't <see cref="Covered"/>, by the kind of their first such failure.</summary>
    public Dictionary<string, ErrorCount> Uncovered { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The errors of <see cref="CarriedFailed"/> and <see cref="InterruptedFailed"/>, by kind.</summary>
    public Dictionary<string, ErrorCount> ErrorsWithoutTime { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The errors of all iterations that the verdict counts as failed. A kind can occur twice.</summary>
    public IEnumerable<KeyValuePair<string, ErrorCount>> AllErrors => Errors.Concat(ErrorsWithoutTime);

    /// <summary>If scenarios were left out: the names in shared thresholds that only other code contains. The counts are 0.</summary>
    public Dictionary<string, ErrorCount> NamesInCode { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The stuck users, by step.</summary>
    public Dictionary<string, StuckMeasurement> Stuck { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The polls, by step.</summary>
    public Dictionary<string, PollMeasurement> Polls { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, StepMeasurement> Steps { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, CheckCount> Checks { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, MetricMeasurement> Metrics { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, EndpointMeasurement> Endpoints { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The requests of other clients to other hosts than the target, by endpoint. No other figure has them.</summary>
    public Dictionary<string, EndpointMeasurement> OtherClients { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, StreamMeasurement> Streams { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The stages of a load that has several, by <see cref="StageMeasurement.KeyOf"/>.</summary>
    public Dictionary<string, StageMeasurement> Stages { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The stamps, by channel.</summary>
    public Dictionary<string, DeliveryMeasurement> Deliveries { get; init; } = new(StringComparer.Ordinal);

    /// <summary>What the report says once, by topic. The sample is the text.</summary>
    public Dictionary<string, ErrorCount> Notes { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The requests of each step that has any.</summary>
    public IEnumerable<HttpMeasurement> Requests => Steps.Values.Select(step => step.Http).OfType<HttpMeasurement>();

    public int Precision => ResponseOk.Precision;

    public TimeSpan UserTime
    {
        get => new(UserTicks);
        set => UserTicks = value.Ticks;
    }

    public long Finished => ResponseOk.Count + ResponseFailed.Count;

    /// <summary>Gets the finished iterations that failed, at once or afterward.</summary>
    public long Failed => ResponseFailed.Count + Math.Min(FailedLate, ResponseOk.Count);

    public long Passed => Finished - Failed;

    public bool IsEmpty => Figures.IsZero(this);

    public static ScenarioMeasurement Create(int precision) => new(precision);

    /// <summary>Returns the active times of the iterations that passed, that failed, or of all for null.</summary>
    public Histogram Active(bool? ok = null) => ok switch
    {
        true => Thinking is null ? ResponseOk : ResponseOk.Since(Thinking.ResponseOk).Plus(Thinking.ActiveOk),
        false => Thinking is null ? ResponseFailed : ResponseFailed.Since(Thinking.ResponseFailed).Plus(Thinking.ActiveFailed),
        null => Active(true).Plus(Active(false)),
    };

    /// <summary>Returns a step, and the steps around it from the inside out.</summary>
    public List<string> PathOf(string step)
    {
        List<string> path = [step];
        while (Steps.GetValueOrDefault(path[^1])?.Parent is { } parent && !path.Contains(parent))
        {
            path.Add(parent);
        }

        return path;
    }

    /// <summary>Returns how often a step or endpoint occurred.</summary>
    public long CountOf(string name) => Steps.TryGetValue(name, out var step) ? step.Ok + step.Failed : Endpoints.GetValueOrDefault(name)?.Http.Requests ?? 0;

    /// <summary>Returns the requests of the step or endpoint with a name, or all for null.</summary>
    public IEnumerable<HttpMeasurement> RequestsOf(string? name) =>
        name is null ? Requests : (Steps.GetValueOrDefault(name)?.Http ?? Endpoints.GetValueOrDefault(name)?.Http) is { } http ? [http] : [];

    /// <summary>Returns the same, with the requests of the steps inside a step.</summary>
    public IEnumerable<HttpMeasurement> RequestsWithin(string? name) =>
        name is not null && Steps.GetValueOrDefault(name)?.Inner is { } inner ? RequestsOf(name).Append(inner) : RequestsOf(name);

    /// <summary>Adds the measurements of another drone.</summary>
    public void Add(ScenarioMeasurement other) => AddSince(other, null);

    /// <summary>Adds what another drone has measured since an earlier state of it, or since its start.</summary>
    public void AddSince(ScenarioMeasurement later, ScenarioMeasurement? earlier) => Figures.AddSince(this, later, earlier, Precision);

    /// <summary>Returns what was measured since an earlier state of the same drone.</summary>
    /// <remarks>It keeps every name, also those with nothing new.</remarks>
    public ScenarioMeasurement Since(ScenarioMeasurement earlier)
    {
        var since = new ScenarioMeasurement(Precision);
        since.AddSince(this, earlier);
        return since;
    }
}

/// <summary>How often a check passed and failed.</summary>
internal sealed record CheckCount(long Passed, long Failed) : IMeasured<CheckCount>
{
    public long Passed = Passed;
    public long Failed = Failed;

    public static FigureList<CheckCount> Figures { get; } = new FigureList<CheckCount>()
        .Count(2, static check => ref check.Passed)
        .Count(3, static check => ref check.Failed);

    public static CheckCount Create(int precision) => new(0, 0);
}

/// <summary>How often one kind of error occurred, with the first message seen.</summary>
internal sealed record ErrorCount(long Count, string? Sample) : IMeasured<ErrorCount>
{
    public long Count = Count;
    public string? Sample = Sample;

    /// <summary>For the failed requests of a step: the headers and the start of both bodies of the first one.</summary>
    public string? Example;

    /// <summary>The parts of <see cref="Sample"/>.</summary>
    public ErrorFacts Facts;

    /// <summary>The drone that <see cref="Sample"/> is from. The leader of several drones sets it.</summary>
    public string? Drone;

    public static FigureList<ErrorCount> Figures { get; } = new FigureList<ErrorCount>()
        .Count(2, static error => ref error.Count)
        .Text(3, static error => ref error.Sample)
        .Text(4, static error => ref error.Example)
        .Text(5, static error => ref error.Facts.Message)
        .Text(6, static error => ref error.Facts.Place)
        .Text(7, static error => ref error.Facts.Cause)
        .Text(8, static error => ref error.Facts.Request);

    public static ErrorCount Create(int precision) => new(0, null);

    public static void AddSince(ErrorCount sum, ErrorCount later, ErrorCount? earlier, int precision)
    {
        sum.Count = Counts.Sum(sum.Count, Counts.Since(later.Count, earlier?.Count ?? 0));
        sum.Example ??= later.Example;

        // A sample and its facts must be those of one error.
        if (sum.Sample is null)
        {
            (sum.Sample, sum.Facts, sum.Drone) = (later.Sample, later.Facts, later.Drone);
        }
        else if (later.Count > (earlier?.Count ?? 0) && (sum.Facts.Request, later.Facts.Request) is ({ } own, { } other) && own != other)
        {
            sum.Facts.Request = ErrorSamples.Share(own, other);
            sum.Sample = sum.Facts.Text;
        }
    }
}
