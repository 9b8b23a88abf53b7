using System.Globalization;
using System.Text;

namespace Orca.Plans.FileFormat;

/// <summary>Reads thresholds: <c>&lt;scenario&gt;[/&lt;step&gt;] &lt;statistic&gt; &lt;op&gt; &lt;value&gt;</c>.</summary>
/// <remarks>
/// Put the name of a step, check, or metric in single quotes if it contains spaces or comparison operators. Double a quote inside the name:
/// <c>checkout/'add to cart' p99 &lt; 1s</c>, <c>checkout checks.'has title' &gt; 99%</c>.
/// </remarks>
internal sealed class ThresholdText
{
    private const string Advice = "Write <scenario>[/<step>] <statistic> <op> <value>, such as: checkout p99 < 250ms.";

    private static readonly string[] Operators = ["<=", ">=", "==", "!=", "<", ">"];

    private readonly string _text;
    private int _at;
    private Problem? _problem;

    private ThresholdText(string text) => _text = text;

    public static Outcome<Threshold> Parse(string text)
    {
        var parser = new ThresholdText(text);
        return parser.Read() is { } threshold ? threshold : parser._problem!;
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
        if (Token("a scenario name, or 'swarm' for all scenarios", endsAtSlash: true) is not { } scenario)
        {
            return null;
        }

        string? step = null;
        if (_at < _text.Length && _text[_at] == '/')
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

            step = Unquote(raw);
        }

        var column = SkipBlanks();
        if (Token("a statistic, such as p99 or errors", endsAtSlash: false) is not { } word)
        {
            return null;
        }

        if (StatisticText.Parse(word, step is not null, out var error) is not { } statistic)
        {
            // Another word before the operator means that the name has spaces.
            var isName = step is not null && SkipBlanks() < _text.Length && char.IsLetter(_text[_at]);
            return Fail(column, error.What, isName ? "Put a step name that contains spaces in single quotes: shop/'POST /cart' p95 < 1s." : error.Advice);
        }

        var comparison = Array.Find(Operators, candidate => string.CompareOrdinal(_text, SkipBlanks(), candidate, 0, candidate.Length) == 0);
        if (comparison is null)
        {
            return Fail(_at, $"expected <, <=, >, >=, == or !=, found {Rest()}");
        }

        _at += comparison.Length;
        column = SkipBlanks();
        var limit = _text[_at..].TrimEnd();
        var isMetricTime = StatisticText.CanBeTime(statistic) && limit.Any(char.IsLetter);
        if (Value(statistic, limit, isMetricTime) is not { } value)
        {
            return Fail(column, $"expected {StatisticText.DescribeValue(statistic)}, found {Rest()}");
        }

        return new Threshold
        {
            Text = _text,
            Scenario = scenario,
            Step = step,
            Statistic = statistic,
            Operator = comparison,
            Value = value.Amount,
            InPercent = value.InPercent,
            IsMetricTime = isMetricTime,
        };
    }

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
            Fail(start, "a single quote isn't closed");
            return null;
        }

        if (Unquote(token).Length == 0)
        {
            Fail(start, $"expected {wanted}, found {Rest()}");
            return null;
        }

        return token;
    }

    private static (double Amount, bool InPercent)? Value(Statistic statistic, string text, bool isMetricTime)
    {
        if (isMetricTime || StatisticText.IsTime(statistic))
        {
            return DurationText.TryParse(text, out var time) ? (time.TotalMilliseconds, false) : null;
        }

        var (digits, unit) = text switch
        {
            [.. var share, '%'] => (share, '%'),
            [.. var rate, '/', 's'] => (rate, '/'),
            _ => (text, ' '),
        };
        var style = NumberStyles.AllowDecimalPoint | (statistic.Kind == StatisticKind.Metric ? NumberStyles.AllowLeadingSign : NumberStyles.None);
        if (digits.Length > 28 || !decimal.TryParse(digits, style, CultureInfo.InvariantCulture, out var amount))
        {
            return null;
        }

        return unit switch
        {
            '%' => StatisticText.IsShare(statistic) && amount <= 100 ? ((double)(amount / 100), true) : null,
            '/' => StatisticText.IsRate(statistic) ? ((double)amount, false) : null,
            _ => ((double)amount, IsFraction(statistic, amount)),
        };
    }

    // Nobody means a count by 0.99, or by 1.0 of the checks.
    private static bool IsFraction(Statistic statistic, decimal amount) => statistic.Kind switch
    {
        StatisticKind.Errors or StatisticKind.HttpErrors => amount is > 0 and < 1,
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
}
