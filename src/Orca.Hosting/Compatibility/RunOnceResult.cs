using System.Collections.Immutable;
using System.ComponentModel;
using System.Text.Json;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting;

/// <summary>The result of <see cref="LoadTestHost"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunOnceResult
{
    internal RunOnceResult(string test) => Test = test;

    /// <summary>Gets the test's name.</summary>
    public string Test { get; }

    /// <summary>Gets whether all iterations and checks passed, without a problem.</summary>
    public bool Passed => Problems.IsEmpty && Failed == 0 && Checks.All(check => check.Failed == 0);

    /// <inheritdoc cref="WorkStatistics.Finished"/>
    public long Iterations => Work.Finished;

    /// <inheritdoc cref="WorkStatistics.Failed"/>
    public long Failed => Work.Failed;

    /// <inheritdoc cref="WorkStatistics.Service"/>
    public TimeStatistics? Times => Work.Service;

    /// <inheritdoc cref="WorkStatistics.Errors"/>
    public ImmutableArray<ErrorStatistics> Errors => Work.Errors;

    /// <inheritdoc cref="WorkStatistics.Steps"/>
    public ImmutableArray<StepStatistics> Steps => Work.Steps;

    /// <inheritdoc cref="WorkStatistics.Checks"/>
    public ImmutableArray<CheckStatistics> Checks => Work.Checks;

    /// <inheritdoc cref="WorkStatistics.Metrics"/>
    public ImmutableArray<MetricStatistics> Metrics => Work.Metrics;

    /// <summary>Gets the results that the test attached, by name.</summary>
    public ImmutableSortedDictionary<string, JsonElement> Attachments { get; internal set; } = ImmutableSortedDictionary<string, JsonElement>.Empty;

    /// <summary>Gets what failed outside the iterations.</summary>
    public ImmutableArray<Problem> Problems { get; private set; } = [];

    /// <summary>Gets the test's first exception with its stack trace, or <see langword="null"/>.</summary>
    public string? FirstException { get; internal set; }

    internal WorkStatistics Work { get; set; } = new();

    /// <summary>Gets a step, or throws <see cref="KeyNotFoundException"/>.</summary>
    public StepStatistics Step(string name) => Find(Steps, step => step.Name, "step", name);

    /// <summary>Gets a check, or throws <see cref="KeyNotFoundException"/>.</summary>
    public CheckStatistics Check(string name) => Find(Checks, check => check.Name, "check", name);

    /// <summary>Gets a metric, or throws <see cref="KeyNotFoundException"/>.</summary>
    public MetricStatistics Metric(string name) => Find(Metrics, metric => metric.Name, "metric", name);

    /// <summary>Throws <see cref="LoadTestFailedException"/> if the test didn't pass.</summary>
    public RunOnceResult EnsurePassed() => Passed ? this : throw new LoadTestFailedException(ToString()) { Result = this };

    /// <summary>Describes the result in several lines, the failures first.</summary>
    public override string ToString() => string.Join(Environment.NewLine + "  ", (string[])
    [
        $"Load test '{Test}' {(Passed ? "passed" : "failed")}: {(Failed == 0 ? Figures.Count(Iterations, "iteration") : $"{Failed} of {Figures.Count(Iterations, "iteration")} failed")}{Format(Times)}.",
        .. Problems.Select(problem => problem.ToString()),
        .. Errors.Select(error => $"error {error.Kind} × {error.Count}: {error.Sample}"),
        .. Checks.Select(check => $"check {check.Name}: {(check.Failed == 0 ? "held" : $"did not hold {check.Failed} of")} {Figures.Count(check.Passed + check.Failed, "time")}"),
        .. Steps.Select(step => $"step {step.Name}: {step.Ok} ok, {step.Failed} failed{Format(step.Service)}{Format(step.Http)}"),
        .. Metrics.Select(metric => $"{metric.Kind} {metric.Name}: {Figures.Number(metric.Last ?? metric.Mean ?? metric.Count)}"),
        .. Attachments.Select(attachment => $"attached {attachment.Key}: {attachment.Value.GetRawText()}"),
        .. FirstException?.Split(Environment.NewLine) ?? [],
    ]);

    internal void Add(Problem? problem, CancellationToken limit, string? advice = null)
    {
        if (problem is not null)
        {
            // The engine's advice is about plans and the command line.
            Problems = Problems.Add(problem with { Advice = limit.IsCancellationRequested ? "Observe the cancellation token, or raise options.TimeLimit." : advice });
        }
    }

    private static string Format(TimeStatistics? times) => times is null ? "" : $", mean {Figures.Time(times.Mean)}, max {Figures.Time(times.Max)}";

    private static string Format(HttpStatistics? http) =>
        http is null ? "" : string.Concat(http.Statuses.Select(status => $", HTTP {status.Status} × {status.Count}")) + (http.Broken > 0 ? $", no response × {http.Broken}" : "");

    private T Find<T>(ImmutableArray<T> all, Func<T, string> getName, string kind, string name) =>
        all.FirstOrDefault(one => getName(one) == name)
        ?? throw new KeyNotFoundException($"Load test '{Test}' has no {kind} '{name}'; it has {(all.IsEmpty ? "none" : string.Join(", ", all.Select(one => $"'{getName(one)}'")))}.");
}
