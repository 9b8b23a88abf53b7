using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Plans.FileFormat;

/// <summary>
/// Reads thresholds: <c>&lt;scenario&gt;[/&lt;step&gt;] &lt;statistic&gt; &lt;op&gt; &lt;value&gt; [during &lt;stage&gt;]</c>.
/// </summary>
/// <remarks>
/// A stage is a name, or <c>stage</c> and a number. <c>in &lt;location&gt;</c> can stand before or after it.
/// <c>*</c> stands for each scenario, or for each step and endpoint.
/// Put a name in single quotes if it contains spaces or comparison operators. Double a quote inside the name:
/// <c>checkout/'add to cart' p99 &lt; 1s</c>, <c>checkout checks.'has title' &gt; 99%</c>.
/// </remarks>
internal sealed partial class ThresholdText
{
    private const string Advice = "Write <scenario>[/<step>] <statistic> <op> <value>, such as: checkout p99 < 250ms.";

    private const string StageExample = "checkout p95 < 300ms during stage 2, or during steady";

    private const string Wildcard = "*";

    private const string CountSuffix = ".count";

    private static readonly string[] Operators = ["<=", ">=", "==", "!=", "<", ">"];

    private readonly string _text;
    private int _at;
    private (string Place, string Statistic, string Limit, string Scope) _written;
    private Problem? _problem;

    private ThresholdText(string text) => _text = text;

    public static Outcome<Threshold> Parse(string text)
    {
        var parser = new ThresholdText(text);
        return parser.Read() is { } threshold ? threshold : parser._problem!;
    }

    /// <summary>Reads a threshold for a new run. Unlike a stored report's, it must say if checks are a share or a count.</summary>
    public static Outcome<Threshold> ParseNew(string text)
    {
        var parser = new ThresholdText(text);
        if (parser.Read() is not { } threshold)
        {
            return parser._problem!;
        }

        var (place, statistic, limit, scope) = parser._written;
        if (threshold is not { Statistic.Kind: StatisticKind.Checks, InPercent: false, Value: > 0 and <= 100 } || EndsWithCount(statistic))
        {
            return threshold;
        }

        var percent = threshold is { Value: 1, Operator: not ">" } ? "100" : limit.Trim();
        var share = Redaction.ForDisplay($"{place}{statistic} {threshold.Operator} {percent}%{scope}");
        var count = Redaction.ForDisplay($"{place}{statistic}{CountSuffix} {threshold.Operator} {limit.Trim()}{scope}");
        return new Problem($"'{Redaction.ForDisplay(text)}' can mean a share or a count.")
        {
            Advice = $"Write '{share}' for the share of passed checks, or '{count}' for their number.",
        };
    }

    /// <summary>Returns what a text means in other tools, such as <c>p95 &lt; 1s</c> for <c>p0.95 &lt; 1s</c>, or null.</summary>
    public static Threshold? FindLikely(string text)
    {
        var parser = new ThresholdText(text);
        return parser.Read() is { } read && LikelyThreshold.Find(read, parser._written.Statistic, parser._written.Limit) is { } likely
            ? new ThresholdText(parser._written.Place + likely + parser._written.Scope).Read()
            : null;
    }

    /// <summary>Returns a threshold without its operator and its limit, or null if the text isn't a threshold.</summary>
    public static string? FindSubject(string text)
    {
        var parser = new ThresholdText(text);
        return parser.Read() is null ? null : parser._written.Place + parser._written.Statistic + parser._written.Scope;
    }

    /// <summary>Returns the threshold that a wildcard is for one of its matches.</summary>
    public static Threshold ForMatch(Threshold wildcard, string scenario, string? step)
    {
        var isPlain = step is null || !step.Any(c => char.IsWhiteSpace(c) || c is '<' or '>' or '=' or '!' or '\'' or '*');
        var place = step is null ? scenario : $"{scenario}/{(isPlain ? step : $"'{step.Replace("'", "''", StringComparison.Ordinal)}'")}";
        return wildcard with
        {
            Text = $"{place} {wildcard.Condition}",
            Scenario = scenario,
            Step = step,
            IsOfEachScenario = false,
            IsOfEachStep = false,
        };
    }

    /// <summary>Removes the quotes from a name.</summary>
    public static string Unquote(string raw)
    {
        var name = new StringBuilder();
        var inside = false;
        for (var i = 0; i < raw.Length; i++)
        {
            if (raw[i] != '\'')
            {
                name.Append(raw[i]);
            }
            else if (inside && i + 1 < raw.Length && raw[i + 1] == '\'')
            {
                name.Append(raw[i++]);
            }
            else
            {
                inside = !inside;
            }
        }

        return name.ToString();
    }

    private Threshold? Read()
    {
        if ((StartsWithStatistic() ? ScenarioReader.AllScenarios : Token("a scenario name, or 'swarm' for all scenarios", endsAtSlash: true)) is not { } written)
        {
            return null;
        }

        // Orca's own messages put quotes around a scenario, and around a scenario with its step.
        var names = Unquote(written).Split('/', 2);
        var (scenario, step) = names is [[_, ..], [_, ..]] ? (names[0], names[1]) : (Unquote(written), null);
        var (isOfEachScenario, isOfEachStep) = (scenario == Wildcard, step == Wildcard);
        if (step is null && _at < _text.Length && _text[_at] == '/')
        {
            _at++;
            if (_at < _text.Length && char.IsWhiteSpace(_text[_at]))
            {
                return Fail(_at, "expected a step name right after the slash, in single quotes if it contains spaces");
            }

            if (Token("a step name, in single quotes if it contains spaces", endsAtSlash: false) is not { } raw)
            {
                return null;
            }

            (step, isOfEachStep) = (Unquote(raw), raw == Wildcard);
        }

        var column = SkipBlanks();
        var (place, condition) = (_text[..column].TrimStart(), isOfEachScenario || isOfEachStep ? _text[column..].TrimEnd() : null);
        if (Token("a statistic, such as p99 or errors", endsAtSlash: false) is not { } word)
        {
            return null;
        }

        if (StatisticText.Parse(word, step is not null, out var error) is not { } statistic)
        {
            // Another word before the operator means that the name has spaces.
            var isName = SkipBlanks() < _text.Length && char.IsLetter(_text[_at]);
            return Fail(column, error.What, isName && step is not null ? "Put a step name that contains spaces in single quotes: shop/'POST /cart' p95 < 1s." : QuoteAdvice(scenario) ?? (isName ? QuoteAdvice(word) : null) ?? error.Advice);
        }

        var comparison = Array.Find(Operators, candidate => string.CompareOrdinal(_text, SkipBlanks(), candidate, 0, candidate.Length) == 0);
        if (comparison is null)
        {
            return Fail(_at, $"expected <, <=, >, >=, == or !=, found {Rest()}", _at < _text.Length && char.IsLetterOrDigit(_text[_at]) ? QuoteAdvice(word) : null);
        }

        _at += comparison.Length;
        column = SkipBlanks();

        // Blanks in place of the location keep the columns, and keep its name from being read as anything else.
        var within = LocationWords().Match(_text, _at);
        var rest = _text.Remove(within.Index, within.Length).Insert(within.Index, new(' ', within.Length));
        var during = StageWords().Match(rest, _at);
        var limit = rest[_at..(during.Success ? during.Index : rest.Length)].TrimEnd();
        var location = within.Success ? Unquote(within.Groups["name"].Value) : null;
        var stray = StrayIn().Match(limit);
        if (stray.Success || location is "")
        {
            _at = stray.Success ? _at + stray.Index : within.Index;
            return Fail(SkipBlanks(), $"expected 'in' and one location, found {Rest()}",
                "Write it like this: p95 < 300ms in eu. Put a name that contains spaces in single quotes.");
        }

        var scope = _text[(_at + limit.Length)..].TrimEnd();
        var isNumber = ValueText.TryParse(limit, out decimal _, out _);
        if (isNumber && statistic.Kind == StatisticKind.Percentile && word.EndsWith(')'))
        {
            // p(95)<500 comes from k6, where times are milliseconds.
            limit += "ms";
        }

        var isMetricTime = StatisticText.CanBeTime(statistic) && !isNumber;
        var isSize = statistic.IsOfTarget && !isNumber && !limit.EndsWith('%');
        if ((isSize || CountLimits.IsSize(statistic.Work) ? Size(limit) : Value(statistic, limit, isMetricTime)) is not { } value)
        {
            return Fail(column, $"expected {StatisticText.DescribeValue(statistic)}, found {Rest()}");
        }

        // Before a share, 'count' is a part of the check's name.
        if (statistic.Kind == StatisticKind.Checks && !value.InPercent && EndsWithCount(word))
        {
            statistic = StatisticText.Parse(word[..^CountSuffix.Length], forStep: false, out _) ?? statistic;
        }

        var (stage, stageName) = during.Success ? ReadStage(during, statistic) : default;
        if (_problem is not null)
        {
            return null;
        }

        _written = (place, word, limit, scope);
        return new Threshold
        {
            Text = _text,
            Scenario = isOfEachScenario ? ScenarioReader.AllScenarios : scenario,
            Step = step,
            IsOfEachScenario = isOfEachScenario && !statistic.IsOfTarget,
            IsOfEachStep = isOfEachStep,
            Condition = condition,
            Stage = stage,
            StageName = stageName,
            Location = location,
            Statistic = statistic,
            Operator = comparison,
            Value = value.Amount,
            InPercent = value.InPercent,
            IsMetricTime = isMetricTime,
            IsSize = isSize,
            RateUnit = Plans.RateUnit.Of(limit),
        };
    }

    private (int? Number, string? Name) ReadStage(Match during, Statistic statistic)
    {
        var name = Unquote(during.Groups["name"].Value);
        var isNumber = int.TryParse(during.Groups["number"].ValueSpan, CultureInfo.InvariantCulture, out var number) && number >= 1;
        if (!isNumber && !NameRules.IsStage(name))
        {
            _at = during.Index;
            Fail(SkipBlanks(), $"expected 'during stage' and a number from 1, or a stage's name, found {Rest()}",
                $"Write it like this: {StageExample}.");
        }
        else if (!StatisticText.IsOfStages(statistic))
        {
            Fail(during.Index + 1, "Orca doesn't measure this statistic for each stage",
                "Use a percentile, mean, min, or max, also after 'active.' or 'http.', or rate, count, errors, or http.errors.");
        }

        return isNumber ? (number, null) : (null, name);
    }

    private bool StartsWithStatistic()
    {
        var starts = Token("", endsAtSlash: false) is { } word && _text.AsSpan(SkipBlanks()) is ['<' or '>' or '=' or '!', ..] && StatisticText.Parse(word, forStep: false, out _) is not null;
        _at = 0;
        return starts;
    }

    private static bool EndsWithCount(string word) => word.EndsWith(CountSuffix, StringComparison.OrdinalIgnoreCase);

    private static string? QuoteAdvice(string word) => word.ToLowerInvariant().Split('.') switch
    {
        ["checks", _, ..] => "Put a name that contains spaces in single quotes: checks.'has title' > 99%.",
        ["metric", _, ..] => "Put a name that contains spaces in single quotes: metric.'queue depth'.max < 10.",
        _ => null,
    };

    // Reads up to a space, a comparison operator, or, in a scenario name, a slash. Quoted text can contain any of them.
    private string? Token(string wanted, bool endsAtSlash)
    {
        var start = SkipBlanks();
        var inside = false;
        while (_at < _text.Length)
        {
            var c = _text[_at];
            inside ^= c == '\'';
            if (!inside && (char.IsWhiteSpace(c) || c is '<' or '>' or '=' or '!' || (endsAtSlash && c == '/')))
            {
                break;
            }

            _at++;
        }

        var token = _text[start.._at];
        if (inside)
        {
            Fail(start, "a single quote isn't closed", "Close it. In a name, double the quote, as in 'user''s list'.");
            return null;
        }

        if (Unquote(token).Length == 0)
        {
            Fail(start, $"expected {wanted}, found {Rest()}");
            return null;
        }

        return token;
    }

    private static (double Amount, bool InPercent)? Size(string text) => CountLimits.ReadSize(text) is { } bytes ? (bytes, false) : null;

    private static (double Amount, bool InPercent)? Value(Statistic statistic, string text, bool isMetricTime)
    {
        if (isMetricTime || StatisticText.IsTime(statistic))
        {
            return DurationText.TryParse(text, out var time) ? (time.TotalMilliseconds, false) : null;
        }

        if (text.Contains('/'))
        {
            var (sign, size) = statistic.Kind == StatisticKind.Metric && text is ['-', .. var rest] ? (-1, rest) : (1, text);
            return StatisticText.IsRate(statistic) && ValueText.TryParseRate(size, out var rate, out _) ? ((double)(sign * rate), false) : null;
        }

        var inPercent = text.EndsWith('%');
        if (statistic.IsOfTarget)
        {
            var isRead = ValueText.TryParse(inPercent ? text[..^1] : text, out decimal level, out _) && Math.Abs(level) < 1e24m;
            return isRead ? ((double)(inPercent ? level / 100 : level), inPercent) : null;
        }

        if (!ValueText.TryParse(inPercent ? text[..^1] : text, out decimal amount, out _) || (amount < 0 && statistic.Kind != StatisticKind.Metric))
        {
            return null;
        }

        if (statistic.Kind == StatisticKind.Stuck && !inPercent)
        {
            return amount < 1 ? ((double)amount, true) : null;
        }

        return !inPercent ? ((double)amount, IsFraction(statistic, amount))
            : StatisticText.IsShare(statistic) && amount <= 100 ? ((double)(amount / 100), true)
            : null;
    }

    // Nobody means a count by 0.99, or by 1.0 of the checks.
    private static bool IsFraction(Statistic statistic, decimal amount) => statistic.Kind switch
    {
        StatisticKind.Errors or StatisticKind.HttpErrors or StatisticKind.StreamErrors => amount is > 0 and < 1,
        StatisticKind.Checks => amount is > 0 and <= 1 and { Scale: > 0 },
        _ => false,
    };

    private int SkipBlanks()
    {
        while (_at < _text.Length && char.IsWhiteSpace(_text[_at]))
        {
            _at++;
        }

        return _at;
    }

    private string Rest() => _at < _text.Length ? $"'{Redaction.ForDisplay(_text[_at..])}'" : "the end";

    private Threshold? Fail(int at, string what, string? advice = null)
    {
        _problem = new Problem(string.Create(CultureInfo.InvariantCulture, $"'{Redaction.ForDisplay(_text)}' isn't a threshold: at column {at + 1}, {what}."))
        {
            Advice = advice ?? Advice,
        };
        return null;
    }

    [GeneratedRegex(
        @"\sin\s+(?<name>('[^']*'|[^\s'])+)(?=\s*\z|\s+during(\s|\z))",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex LocationWords();

    [GeneratedRegex(@"\sin(\s|\z)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex StrayIn();

    // The second form is any other try to name a stage, which has no number, and so gets the right advice.
    [GeneratedRegex(
        @"\s(during\s+(stage\s+(?<number>[0-9]+)|(stage\s+)?(?<name>\S+))\s*\z|(during|((in|at|on|of|for)\s+)?stage).*)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex StageWords();
}
