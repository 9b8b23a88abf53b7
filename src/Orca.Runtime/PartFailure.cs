namespace Orca;

/// <summary>A failure of a test outside its iterations, such as in a teardown.</summary>
/// <param name="Code">The part that failed.</param>
/// <param name="Text">What happened, in one sentence.</param>
internal sealed record PartFailure(ProblemCode Code, string Text)
{
    public string? Advice { get; init; }

    /// <summary>Gets the drone that ran the part, or null for the program that leads the run.</summary>
    public string? Drone { get; init; }

    public static PartFailure From(Problem problem) => new(problem.Code, problem.What) { Advice = problem.Advice };
}
