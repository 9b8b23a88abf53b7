using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;

namespace Orca.Measurement.Wire;

/// <summary>Reads the fields of a snapshot from untrusted bytes. It never throws.</summary>
internal sealed class SnapshotReader
{
    public const long MostTicks = 1L << 58;

    // The approximate memory of each object, which can be much more than its bytes.
    private const int CostOfName = 100;
    private const int CostOfPart = 400;
    private const int CostOfSet = 2_000;

    private readonly DecodeBudget _budget = new(DecodeBudget.Usual);
    private readonly List<string> _names = [];
    private readonly ImmutableArray<ScenarioSnapshot>.Builder _scenarios = ImmutableArray.CreateBuilder<ScenarioSnapshot>();
    private readonly ImmutableArray<Attachment>.Builder _attachments = ImmutableArray.CreateBuilder<Attachment>();
    private readonly Dictionary<Int128, Histogram> _bySum = [];
    private SnapshotHeader? _header;
    private DroneHealth? _health;
    private QueueSnapshot? _queues;
    private int _precision;

    /// <summary>Gets whether the bytes are invalid. Nothing more is read then.</summary>
    public bool Failed { get; private set; }

    /// <summary>Reads a snapshot, or returns null if the bytes are invalid.</summary>
    public static Snapshot? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new SnapshotReader();
        var fields = new WireReader(bytes);
        while (!reader.Failed && fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.Header: reader._header = reader.Header(new(fields.Bytes())); break;
                case SnapshotFields.Names: reader.Names(new(fields.Bytes())); break;
                case SnapshotFields.Scenario: reader.Scenario(new(fields.Bytes())); break;
                case SnapshotFields.Health: reader.Health(new(fields.Bytes())); break;
                case SnapshotFields.Attachment: reader.Attachment(new(fields.Bytes())); break;
                case SnapshotFields.Queues: reader.FailIf((reader._queues = QueueSnapshot.Read(new(fields.Bytes()))) is null); break;
            }
        }

        return fields.Failed || reader.Failed || reader._header is null || reader._health is null
            ? null
            : new()
            {
                Header = reader._header,
                Scenarios = reader._scenarios.ToImmutable(),
                Health = reader._health,
                Attachments = reader._attachments.ToImmutable(),
                Queues = reader._queues,
            };
    }

    private SnapshotHeader Header(WireReader fields)
    {
        var (drone, life, epoch, sequence, runTime, final) = ("", "", 0, 0L, 0L, false);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.OfHeader.Drone: drone = fields.Text(); break;
                case SnapshotFields.OfHeader.Life: life = fields.Text(); break;
                case SnapshotFields.OfHeader.Epoch: epoch = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfHeader.Sequence: sequence = fields.Count(long.MaxValue); break;
                case SnapshotFields.OfHeader.RunTime: runTime = fields.Number(); break;
                case SnapshotFields.OfHeader.Final: final = fields.Count(1) == 1; break;
            }
        }

        FailIf(fields.Failed || runTime is < -MostTicks or > MostTicks);
        return new(drone, life, epoch, sequence, new TimeSpan(runTime), final);
    }

    private void Names(WireReader fields)
    {
        while (!fields.AtEnd && !fields.Failed)
        {
            if (!_budget.Take(CostOfName))
            {
                fields.Fail();
            }

            _names.Add(fields.SizedText());
        }

        FailIf(fields.Failed);
    }

    private void Scenario(WireReader fields)
    {
        var (name, users, over, traced) = (0, 0, 0L, 0L);
        ScenarioMeasurement? warmUp = null, measured = null;
        List<TranscriptEntry> transcript = [];
        List<TracedRequest> traces = [];
        TimeSpan? waitingSince = null;
        while (!Failed && fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.OfScenario.Name: name = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfScenario.Users: users = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfScenario.NamesOverCap: over = fields.Count(HdrEncoding.MostCount); break;
                case SnapshotFields.OfScenario.WarmUp: warmUp = Set(new(fields.Bytes())); break;
                case SnapshotFields.OfScenario.Measured: measured = Set(new(fields.Bytes())); break;
                case SnapshotFields.OfScenario.Traced: traced = fields.Count(HdrEncoding.MostCount); break;
                case SnapshotFields.OfScenario.WaitingSince: waitingSince = new(fields.Count(MostTicks)); break;
                case SnapshotFields.OfScenario.Trace: traces.Add(Trace(new(fields.Bytes()))); break;
                case SnapshotFields.OfScenario.Transcript:
                    transcript.Add(Create<TranscriptEntry>());
                    TranscriptEntry.Figures.Read(transcript[^1], new(fields.Bytes()), this);
                    break;
            }
        }

        FailIf(fields.Failed);
        if (TryName(name, out var text) && warmUp is not null && measured is not null)
        {
            var log = traced == 0 ? TraceLog.Empty : new(traced, [.. traces.Select(request => request with { Scenario = text })]);
            _scenarios.Add(new()
            {
                Name = text,
                Users = users,
                NamesOverCap = over,
                WarmUp = warmUp,
                Measured = measured,
                Transcript = [.. transcript],
                Traces = waitingSince is null ? log : log with { WaitingSince = waitingSince },
            });
        }
        else
        {
            Failed = true;
        }
    }

    private TracedRequest Trace(WireReader fields)
    {
        var (trace, span, endpoint, start, time, status) = ("", "", 0, 0L, 0L, 0);
        var (step, isClick) = ("", false);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.OfTrace.TraceId: trace = fields.Text(); break;
                case SnapshotFields.OfTrace.SpanId: span = fields.Text(); break;
                case SnapshotFields.OfTrace.Endpoint: endpoint = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfTrace.Start: start = fields.Count(MostTicks); break;
                case SnapshotFields.OfTrace.Time: time = fields.Count(MostTicks); break;
                case SnapshotFields.OfTrace.Status: status = (int)fields.Count(999); break;
                case SnapshotFields.OfTrace.Step: step = fields.Text(); break;
                case SnapshotFields.OfTrace.IsClick: isClick = fields.Count(1) == 1; break;
            }
        }

        FailIf(fields.Failed || !_budget.Take(CostOfPart));
        return new(trace, "", TryName(endpoint, out var name) ? name : "", new(start), new(time), status)
        {
            SpanId = span,
            Step = step,
            IsClick = isClick,
        };
    }

    private void Health(WireReader fields)
    {
        var (processor, elapsed, processors, gcPause, workingSet, precision, machineBusy, machineTotal) = (0L, 0L, 0, 0L, 0L, 0, 0L, 0L);
        Histogram? delay = null;
        var (quota, blocked) = (0.0, 0L);
        var (suspended, delayBeforeLoad) = (0L, 0L);
        var sharesProcess = false;
        while (!Failed && fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.OfHealth.Processor: processor = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.Elapsed: elapsed = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.Processors: processors = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfHealth.GcPause: gcPause = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.WorkingSet: workingSet = fields.Count(HdrEncoding.MostCount); break;
                case SnapshotFields.OfHealth.Precision: precision = (int)fields.Count(HistogramLayout.MaxDigits); break;
                case SnapshotFields.OfHealth.SchedulingDelay: delay = HistogramWire.Read(new(fields.Bytes()), _budget); FailIf(delay is null); break;
                case SnapshotFields.OfHealth.MachineBusy: machineBusy = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.MachineTotal: machineTotal = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.Quota: quota = fields.Count(int.MaxValue) / 1e3; break;
                case SnapshotFields.OfHealth.Blocked: blocked = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.Suspended: suspended = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.DelayBeforeLoad: delayBeforeLoad = fields.Count(MostTicks); break;
                case SnapshotFields.OfHealth.SharesProcess: sharesProcess = fields.Count(1) == 1; break;
            }
        }

        FailIf(fields.Failed || !HasPrecision(delay, precision));
        if (!Failed)
        {
            _health = new()
            {
                Processor = new(processor),
                Elapsed = new(elapsed),
                Processors = processors,
                Quota = quota,
                Blocked = new(blocked),
                Suspended = new(suspended),
                DelayBeforeLoad = new(delayBeforeLoad),
                SharesProcess = sharesProcess,
                GcPause = new(gcPause),
                WorkingSet = workingSet,
                MachineBusy = new(machineBusy),
                MachineTotal = new(machineTotal),
                SchedulingDelay = delay ?? new(precision),
            };
        }
    }

    private static bool HasPrecision(Histogram? delay, int precision) => precision > 0 && (delay is null || delay.Precision == precision);

    private void Attachment(WireReader fields)
    {
        var (scenario, name, json) = (0, 0, "");
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case SnapshotFields.OfAttachment.Scenario: scenario = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfAttachment.Name: name = (int)fields.Count(int.MaxValue); break;
                case SnapshotFields.OfAttachment.Json: json = fields.Text(); break;
            }
        }

        FailIf(fields.Failed || !_budget.Take(CostOfPart));
        if (TryName(scenario, out var ofScenario) && TryName(name, out var text))
        {
            _attachments.Add(new(ofScenario, text, json));
        }
    }

    private ScenarioMeasurement? Set(WireReader fields)
    {
        FailIf(!fields.Next() || fields.Field != SnapshotFields.Precision);
        _precision = (int)fields.Count(HistogramLayout.MaxDigits);
        FailIf(fields.Failed || _precision == 0 || !_budget.Take(CostOfSet));
        if (Failed)
        {
            return null;
        }

        var set = new ScenarioMeasurement(_precision);
        ScenarioMeasurement.Figures.Read(set, fields, this);
        return Failed ? null : set;
    }

    /// <summary>Creates an empty part of the current scenario.</summary>
    public T Create<T>()
        where T : class, IMeasured<T>
    {
        FailIf(!_budget.Take(CostOfPart));
        return T.Create(_precision);
    }

    /// <summary>Reads a histogram, or returns null if it is invalid or has another precision.</summary>
    public Histogram? Histogram(ReadOnlySpan<byte> bytes)
    {
        var histogram = HistogramWire.Read(new(bytes), _budget);
        FailIf(histogram is null || histogram.Precision != _precision);
        return Failed ? null : ShareCounts(histogram!);
    }

    public bool TryName(int number, [NotNullWhen(true)] out string? name)
    {
        FailIf(number < 0 || number >= _names.Count);
        name = Failed ? null : _names[number];
        return !Failed;
    }

    public void FailIf(bool isBad) => Failed |= isBad;

    // A step with one request has the same times as its endpoint, and a copy shares the memory of its counts.
    private Histogram ShareCounts(Histogram read)
    {
        if (_bySum.TryAdd(read.Sum, read))
        {
            return read;
        }

        var known = _bySum[read.Sum];
        var hasSameFigures = (known.Min, known.Max, known.Clamped) == (read.Min, read.Max, read.Clamped);
        return hasSameFigures && known.Counts.Bytes.SequenceEqual(read.Counts.Bytes) ? known.Copy() : read;
    }
}
