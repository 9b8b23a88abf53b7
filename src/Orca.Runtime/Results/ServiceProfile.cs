using System.Text.Json.Serialization;

namespace Orca.Results;

/// <summary>Where the instances of one service spent their time while Orca sampled them.</summary>
internal sealed record ServiceProfile
{
    /// <summary>Gets the name of the service.</summary>
    public required string Service { get; init; }

    /// <summary>Gets what each time is for: a <c>request</c>, an <c>iteration</c>, or, if nothing finished, a <c>second</c>.</summary>
    public required string Per { get; init; }

    /// <summary>Gets for how long threads were sampled.</summary>
    public TimeSpan Sampled { get; init; }

    /// <summary>Gets for how long awaits were recorded.</summary>
    public TimeSpan AwaitsSampled { get; init; }

    /// <summary>Gets about how many requests or iterations finished while threads were sampled.</summary>
    public long Count { get; init; }

    /// <summary>Gets the tree of calls, each before those that it made. Their times are in milliseconds.</summary>
    public required ProfileNode[] Calls { get; init; }
}

/// <summary>A method in a tree of calls. Its times leave out those of the calls below it.</summary>
internal sealed record ProfileNode
{
    /// <summary>Gets the number of its callers.</summary>
    public int Depth { get; init; }

    /// <summary>Gets the type and the method.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the file and the line, or <see langword="null"/>.</summary>
    public string? Line { get; init; }

    /// <summary>Gets the assembly of a library's method, or <see langword="null"/>.</summary>
    public string? Package { get; init; }

    /// <summary>Gets whether it belongs to the application.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOwn { get; init; }

    /// <summary>Gets whether it only passes work on, as the thread pool and middleware do.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPlumbing { get; init; }

    /// <summary>Gets the time in which threads ran, or were ready to run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Ran { get; init; }

    /// <summary>Gets the time in which threads were blocked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Blocked { get; init; }

    /// <summary>Gets the time in which requests awaited something.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Awaited { get; init; }
}

/// <summary>A method that takes longer in a new build. Times are milliseconds for each request, and include libraries below it.</summary>
internal sealed record GrownMethod(string Service, string Method, double Baseline, double Candidate, string Text)
{
    public double Growth => Candidate - Baseline;
}

/// <summary>When a diagnosis samples stacks.</summary>
internal enum Sampling
{
    /// <summary>Only at signs of trouble.</summary>
    OnSigns,

    /// <summary>Also now and then, so that a healthy service has a profile.</summary>
    Routine,

    /// <summary>By the clock alone, so that both sides of a comparison pay the same for it.</summary>
    Fixed,
}
