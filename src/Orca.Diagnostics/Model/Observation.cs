using System.Text.Json.Serialization;

namespace Orca.Diagnostics.Model;

/// <summary>One thing that a source saw, as plain data with masked texts. Times are in seconds, except in spans.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "$")]
[JsonDerivedType(typeof(Watched), "watched")]
[JsonDerivedType(typeof(Gap), "gap")]
[JsonDerivedType(typeof(Level), "level")]
[JsonDerivedType(typeof(Pause), "pause")]
[JsonDerivedType(typeof(Reason), "reason")]
[JsonDerivedType(typeof(Caller), "caller")]
[JsonDerivedType(typeof(Stacks), "stacks")]
[JsonDerivedType(typeof(Awaits), "awaits")]
[JsonDerivedType(typeof(Span), "span")]
[JsonDerivedType(typeof(Unheard), "unheard")]
[JsonDerivedType(typeof(Counted), "counted")]
internal abstract record Observation
{
    /// <summary>Returns it by another clock. Only the lengths of spans and their order matter, so they keep their service's.</summary>
    public Observation Shift(double seconds) => this switch
    {
        Gap gap => gap with { At = gap.At + seconds },
        Level level => level with { Sample = level.Sample.Shift(seconds) },
        Pause pause => pause with { Sample = pause.Sample.Shift(seconds) },
        Stacks { Capture: var it } stacks => stacks with { Capture = it with { From = it.From + seconds, To = it.To + seconds } },
        Awaits { Capture: var it } awaits => awaits with { Capture = it with { From = it.From + seconds, To = it.To + seconds } },
        _ => this,
    };

    /// <summary>Comes before all else about an instance.</summary>
    /// <param name="Instance">Its name, which no other instance has.</param>
    /// <param name="Service">The name that it shares with its replicas.</param>
    /// <param name="How">What is watched, for the report.</param>
    /// <param name="SharesProcess">Whether it runs in Orca's process, so that its meters say nothing.</param>
    internal sealed record Watched(string Instance, string Service, string How, bool SharesProcess) : Observation;

    /// <summary>One sentence about something that is missing, since when, and whether spans can be lost in it.</summary>
    internal sealed record Gap(string Text, double? At, bool IsLoss) : Observation;

    internal sealed record Level(string Instance, string Instrument, Signal Signal, Sample Sample) : Observation;

    /// <summary>One pause of garbage collection.</summary>
    internal sealed record Pause(string Instance, Sample Sample) : Observation;

    /// <summary>The part of a signal for which the runtime gives a name.</summary>
    internal sealed record Reason(string Instance, Signal Signal, string Text, double Amount) : Observation;

    /// <summary>The application's method that runs a query, or makes a call.</summary>
    internal sealed record Caller(string Instance, string Name, string Method) : Observation;

    internal sealed record Stacks(string Instance, StackCapture Capture) : Observation;

    internal sealed record Awaits(string Instance, AwaitCapture Capture) : Observation;

    internal sealed record Span(string TraceId, TargetSpan Value) : Observation;

    /// <summary>Queries of a request are missing. It comes after the request's span.</summary>
    internal sealed record Unheard(string TraceId) : Observation;

    /// <summary>An instance's work was counted to the end of the run. Without this, its counts are incomplete.</summary>
    internal sealed record Counted(string Instance, CountedInstance Value) : Observation;
}
