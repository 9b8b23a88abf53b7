using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the statistic of a threshold, such as <c>p99.9</c>, <c>service.mean</c>, <c>ok.rate</c>, <c>checks.title</c>, or <c>metric.queue.max</c>.</summary>
internal static partial class StatisticText
{
    private const string ServicePrefix = "service.";
    private const string ActivePrefix = "active.";
    private const string OkPrefix = "ok.";
    private const string FailedPrefix = "failed.";
    private const string ChecksPrefix = "checks.";
    private const string MetricPrefix = "metric.";
    private const string TargetPrefix = "target.";

    public static readonly string[] Known =
        ["p50", "p90", "p95", "p99", "p99.9", "mean", "min", "max", "service.p99", "active.p99", "ok.p99", "failed.p99", "rate", "count",
            "errors", "http.errors", "http.p95", "http.ok.p95", "http.firstByte.p95", "http.count", "http.rate",
            "dropped", "stuck", "checks", "checks.<name>", "metric.<name>.<statistic>", "messages.sent",
            "messages.received", "messages.sent.rate", "messages.received.rate", "first.p95", "gap.p99", "streams.errors",
            "delivery.<channel>.<statistic>", "target.cpu.mean", "target.memory.max", "target.<name>.<statistic>",
            .. Enum.GetValues<WorkKind>().Select(kind => $"target.{CountLimits.NameOf(kind)}")];

    public static bool IsTime(Statistic statistic) =>
        statistic.Kind is StatisticKind.Percentile or StatisticKind.Mean or StatisticKind.Min or StatisticKind.Max;

    /// <summary>Returns whether the statistic is a time if its custom metric has times.</summary>
    public static bool CanBeTime(Statistic statistic) => statistic is { Kind: StatisticKind.Metric, MetricStatistic: not ("count" or "rate" or "last") };

    public static bool IsShare(Statistic statistic) =>
        statistic.Kind is StatisticKind.Errors or StatisticKind.HttpErrors or StatisticKind.Checks or StatisticKind.Dropped
            or StatisticKind.Stuck or StatisticKind.StreamErrors;

    public static bool IsRate(Statistic statistic) =>
        statistic is { Kind: StatisticKind.Rate } or { Kind: StatisticKind.Metric, MetricStatistic: "rate" };

    /// <summary>Returns whether Orca has the statistic for each stage.</summary>
    public static bool IsOfStages(Statistic statistic) => statistic is { Of: null, Ok: null, OfService: false }
        and not { OfRequests: not null, Kind: StatisticKind.Rate }
        && (IsTime(statistic) || statistic.IsOfTarget
            || statistic.Kind is StatisticKind.Rate or StatisticKind.Count or StatisticKind.Errors or StatisticKind.HttpErrors);

    /// <summary>Describes the values that the statistic can be compared with.</summary>
    public static string DescribeValue(Statistic statistic) =>
        IsTime(statistic) ? "a time with its unit, such as 250ms or 1.5s"
        : statistic.Kind == StatisticKind.Stuck ? "a share of at most 100%, such as 5%"
        : IsShare(statistic) ? "a share of at most 100%, such as 0.5%, or a count"
        : CountLimits.IsSize(statistic.Work) ? "a size, such as 80kB or 1.5MB"
        : statistic.IsOfTarget ? "a number, a share such as 80%, or a size such as 500MB"
        : IsRate(statistic) ? "a rate, such as 150/s"
        : CanBeTime(statistic) ? "a number without a unit, or a time such as 500ms"
        : "a number without a unit";

    public static Statistic? Parse(string text, bool forStep, out (string What, string? Advice) error)
    {
        error = ($"'{Redaction.ForDisplay(text)}' isn't a statistic", NearestName.Advice(text, Known));
        if (text.Equals("checks", StringComparison.OrdinalIgnoreCase))
        {
            return RejectForStep(new(StatisticKind.Checks), forStep, ref error);
        }

        if (text.StartsWith(ChecksPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return RejectForStep(Named(StatisticKind.Checks, text[ChecksPrefix.Length..], null), forStep, ref error);
        }

        if (text.StartsWith(MetricPrefix, StringComparison.OrdinalIgnoreCase))
        {
            var match = MetricStatistic().Match(text, MetricPrefix.Length);
            if (!match.Success)
            {
                error = ($"'{Redaction.ForDisplay(text)}' doesn't end in a metric statistic", "Write metric.<name>.<statistic>. The statistic is count, sum, rate, last, min, max, mean, or a percentile such as p99.");
                return null;
            }

            return RejectForStep(Named(StatisticKind.Metric, text[MetricPrefix.Length..match.Index], UsualSpelling(match.Value[1..])), forStep, ref error);
        }

        if (text.StartsWith(TargetPrefix, StringComparison.OrdinalIgnoreCase)
            && CountLimits.Find(text[TargetPrefix.Length..].ToLowerInvariant()) is null)
        {
            return OfTarget(text, forStep, ref error);
        }

        if (text.Split('.', 3) is [var group, var channel, var last] && group.Equals("delivery", StringComparison.OrdinalIgnoreCase))
        {
            error = forStep
                ? ("channels belong to scenarios, not to steps", "Remove the step.")
                : (error.What, "Write delivery.<channel>.<statistic>, with p99, mean, max, count, rate, lost, duplicates, or reordered.");
            return forStep || channel.Length == 0 ? null : OfDelivery(UsualSpelling(last), channel);
        }

        if (OfGroup(text.ToLowerInvariant().Split('.', 2)) is { } ofGroup)
        {
            return ofGroup;
        }

        var (time, ok, figure) = Prefixes(text);
        if (Plain(UsualSpelling(figure)) is not { } plain || (time is not null && !IsTime(plain))
            || (ok is not null && !IsTime(plain) && plain.Kind is not (StatisticKind.Rate or StatisticKind.Count)))
        {
            return null;
        }

        if (forStep && (plain.Kind is StatisticKind.Dropped or StatisticKind.Stuck || (ok == false && IsTime(plain))))
        {
            error = ($"'{Redaction.ForDisplay(text)}' is measured for iterations, not for steps", "Remove the step, or use another statistic.");
            return null;
        }

        return plain with { OfService = time == ServicePrefix, OfActive = time == ActivePrefix, Ok = ok };
    }

    private static Statistic? OfTarget(string text, bool forStep, ref (string What, string? Advice) error)
    {
        if (MetricStatistic().Match(text, TargetPrefix.Length) is not { Success: true } match)
        {
            return null;
        }

        var figure = UsualSpelling(match.Value[1..]);
        error = forStep
            ? ("the target's metrics belong to no step", "Remove the step.")
            : (error.What, "Write target.<name>.<statistic>, with mean, min, max, last, or a percentile such as p95.");
        return forStep || figure is "count" or "sum" or "rate"
            ? null
            : Named(StatisticKind.TargetMetric, text[TargetPrefix.Length..match.Index], figure);
    }

    private static Statistic? OfGroup(string[] words) => words switch
    {
        ["target", var name] => CountLimits.Find(name),
        ["http", var figure] => OfRequests(figure),
        _ => OfStreams(words),
    };

    private static Statistic? OfRequests(string figure) => figure.Split('.', 2) switch
    {
        ["firstbyte" or "ttfb" or "waiting", var rest] when Time(rest) is { } time =>
            time with { OfRequests = RequestFigure.FirstByte },
        ["ok", var rest] when Time(rest) is { } time => time with { OfRequests = RequestFigure.Total, Ok = true },
        ["count" or "rate"] => Plain(figure)! with { OfRequests = RequestFigure.Total },
        _ => Time(figure) is { } time ? time with { OfRequests = RequestFigure.Total } : null,
    };

    private static Statistic? Time(string figure) => Plain(UsualSpelling(figure)) is { } plain && IsTime(plain) ? plain : null;

    private static Statistic? OfStreams(string[] words) => words switch
    {
        ["messages", "sent"] => new(StatisticKind.Count) { Of = StreamFigure.Sent },
        ["messages", "sent.rate"] => new(StatisticKind.Rate) { Of = StreamFigure.Sent },
        ["messages", "received"] => new(StatisticKind.Count) { Of = StreamFigure.Received },
        ["messages", "received.rate"] => new(StatisticKind.Rate) { Of = StreamFigure.Received },
        ["streams", "errors"] => new(StatisticKind.StreamErrors) { Of = StreamFigure.Errors },
        ["first" or "gap", var figure] when Time(figure) is { } time =>
            time with { Of = words[0] == "gap" ? StreamFigure.Gap : StreamFigure.First },
        _ => null,
    };

    private static Statistic? OfDelivery(string figure, string channel) => figure switch
    {
        "lost" => new(StatisticKind.StreamErrors) { Of = StreamFigure.Lost, Name = channel },
        "duplicates" => new(StatisticKind.StreamErrors) { Of = StreamFigure.Duplicates, Name = channel },
        "reordered" => new(StatisticKind.StreamErrors) { Of = StreamFigure.Reordered, Name = channel },
        _ when Plain(figure) is { } plain && (IsTime(plain) || plain.Kind is StatisticKind.Count or StatisticKind.Rate) =>
            plain with { Of = StreamFigure.Delivery, Name = channel },
        _ => null,
    };

    private static (string? Time, bool? Ok, string Figure) Prefixes(string text)
    {
        var (time, ok) = ((string?)null, (bool?)null);
        while (true)
        {
            var prefix = text.StartsWith(ActivePrefix, StringComparison.OrdinalIgnoreCase) ? ActivePrefix : ServicePrefix;
            if (time is null && text.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            {
                (time, text) = (prefix, text[prefix.Length..]);
            }
            else if (ok is null && text.StartsWith(OkPrefix, StringComparison.OrdinalIgnoreCase))
            {
                (ok, text) = (true, text[OkPrefix.Length..]);
            }
            else if (ok is null && text.StartsWith(FailedPrefix, StringComparison.OrdinalIgnoreCase))
            {
                (ok, text) = (false, text[FailedPrefix.Length..]);
            }
            else
            {
                return (time, ok, text);
            }
        }
    }

    private static string UsualSpelling(string text) => text.ToLowerInvariant().Replace(',', '.') switch
    {
        "median" or "med" => "p50",
        "average" or "avg" => "mean",
        "p999" => "p99.9",
        "p9999" => "p99.99",
        ['p', '(', .. var digits, ')'] => $"p{digits}",
        var other => other,
    };

    private static Statistic? Plain(string text) => text switch
    {
        "mean" => new Statistic(StatisticKind.Mean),
        "min" => new Statistic(StatisticKind.Min),
        "max" => new Statistic(StatisticKind.Max),
        "rate" => new Statistic(StatisticKind.Rate),
        "count" => new Statistic(StatisticKind.Count),
        "errors" => new Statistic(StatisticKind.Errors),
        "http.errors" => new Statistic(StatisticKind.HttpErrors),
        "dropped" => new Statistic(StatisticKind.Dropped),
        "stuck" => new Statistic(StatisticKind.Stuck),
        ['p', .. var digits] when TryPercentile(digits, out var percentile) => new Statistic(StatisticKind.Percentile) { Percentile = percentile },
        _ => null,
    };

    private static bool TryPercentile(string digits, out double percentile) =>
        double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out percentile)
        && digits.Length <= 12
        && percentile is > 0 and <= 100;

    private static Statistic? Named(StatisticKind kind, string raw, string? metricStatistic)
    {
        var name = ThresholdText.Unquote(raw);
        return name.Length == 0 || (metricStatistic is ['p', .. var digits] && !TryPercentile(digits, out _))
            ? null
            : new Statistic(kind) { Name = name, MetricStatistic = metricStatistic };
    }

    private static Statistic? RejectForStep(Statistic? statistic, bool forStep, ref (string What, string? Advice) error)
    {
        if (statistic is not null && forStep)
        {
            error = ("checks and metrics belong to scenarios, not to steps", "Remove the step.");
            return null;
        }

        return statistic;
    }

    // The regex finds the leftmost match, so 'queue.depth.p99.9' ends in p99.9, not in 9, and names can contain dots.
    [GeneratedRegex(@"\.(count|sum|rate|last|min|max|mean|average|avg|median|med|p\(?[0-9]{1,4}([.,][0-9]{1,6})?\)?)\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex MetricStatistic();
}
