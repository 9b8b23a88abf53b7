using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Claims;

/// <summary>The sentences of a cause. Those that are null are left out.</summary>
internal sealed record Wording(string?[] Text, string?[] Evidence, params Signal[] Series)
{
    /// <summary>Gets whether the text begins with the name of a service or a method, whose spelling has to stay.</summary>
    public bool StartsWithName { get; init; }

    public DiagnosisFinding ToFinding(string kind, double from, double to) => new()
    {
        Kind = kind,
        Text = Words.Join(Text),
        StartsWithName = StartsWithName,
        Evidence = [.. Evidence.OfType<string>()],
        From = TimeSpan.FromSeconds(Math.Floor(from)),
        To = TimeSpan.FromSeconds(Math.Ceiling(to)),
        Series = [.. Series.Select(TargetSeries.NameOf).Distinct()],
    };
}

/// <summary>The words that causes share. Figures are rounded to what a sample can tell.</summary>
internal static class Words
{
    public static string Join(params IEnumerable<string?> sentences) => string.Join(' ', sentences.OfType<string>());

    public static string Share(double share) => Figures.Percent(Math.Clamp(Math.Round(share, 2), 0, 1));

    public static string Time(double seconds) => Figures.Time(seconds * 1e3);

    public static string Period(double from, double to) =>
        $"from {Figures.Clock(TimeSpan.FromSeconds(Math.Floor(from)))} to {Figures.Clock(TimeSpan.FromSeconds(Math.Ceiling(to)))}";

    public static string Number(double value) => Figures.Number(Math.Round(value, value < 10 ? 1 : 0));

    public static string Count(double value, string one) => Figures.Count(Number(value), one);

    public static string Bytes(double bytes) => Figures.Bytes((long)bytes);

    public static string Code(string method, string call) => call is [] ? method : $"{method}, in {call}";

    public static string? Longest(string? endpoint) => endpoint is null ? null : $"The service's code takes longest in {endpoint}.";

    public static string? Caller(string? method) => method is null ? null : $"That is in {method}.";

    /// <summary>Says where a step is, as the end of a sentence.</summary>
    public static string Where(Place place) => place switch
    {
        { Kind: StepKind.BeforeServer } => $"before {place.Service} began to handle them",
        { Kind: StepKind.Query, Name: TargetSpan.Connecting } => "in opening a connection to the database",
        { Kind: StepKind.Query } => $"in the query \"{place.Name}\"",
        { Kind: StepKind.Connection } => "in getting a connection to the database",
        { Kind: StepKind.Retry } => $"in pauses before it calls {place.Name} again",
        { Kind: StepKind.Call or StepKind.CallQueue } => $"in a call to {place.Name}",
        { Name: "", IsCalled: true, Service: not "" } => $"in the called service {place.Service}",
        { Name: "" } => "in the service's own code",
        { Kind: StepKind.BeforeQuery, Name: TargetSpan.Connecting } => "before it opens a connection to the database",
        { Kind: StepKind.BeforeQuery } => $"before the query \"{place.Name}\"",
        { Kind: StepKind.BeforeCall } => $"before the call to {place.Name}",
        { Kind: StepKind.Inside } => $"in the span \"{place.Name}\"",
        _ => $"after \"{place.Name}\"",
    };
}
