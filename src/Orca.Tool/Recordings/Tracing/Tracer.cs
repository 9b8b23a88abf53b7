using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Web;
using Orca.Execution.Requests;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Works out where each value of one request came from.</summary>
internal sealed partial class Tracer(Journey journey, VisitStep step, Origins origins)
{
    private const int LongValue = 16;

    private Exchange Request => step.Request;

    /// <summary>Gets what it has guessed, and what stays as it was recorded although it may differ.</summary>
    public List<Remark> Remarks { get; } = [];

    /// <summary>Traces a field, a header, or a text in JSON: as a whole, or else in its parts.</summary>
    public Value Trace(string name, string text) => Trace(name, text, Shapes.TopicOf(Request.Route.Split('/')));

    public Value TraceAddress()
    {
        var address = Request.Address;
        var origin = address.HasOriginOf(journey.Target) && !address.AbsolutePath.StartsWith("//", StringComparison.Ordinal)
            ? ""
            : address.Origin();
        return NamedAddress() ?? Value.Join(origin, TracePath(address.PathAndQuery));
    }

    public Value TraceJson(JsonElement json, string name = "")
    {
        var text = JsonPath.TextOf(json) ?? "";
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                var members = json.EnumerateObject().GroupBy(member => member.Name, (_, same) => same.Last()).ToList();
                return new Structure(
                    [.. members.Select(member => TraceJson(member.Value, member.Name == "id" ? $"{name} id".Trim() : member.Name))],
                    [.. members.Select(member => TraceName(member.Name, name, members.Select(other => other.Name)))]);
            case JsonValueKind.Array:
                return new Structure([.. json.EnumerateArray().Select(item => TraceJson(item, name))]);
            case JsonValueKind.String:
                return Trace(name, text);
            case JsonValueKind.Number when long.TryParse(text, CultureInfo.InvariantCulture, out _):
                return AsNumber(Trace(name, text), text);
            case JsonValueKind.Number:
                return text.Length < 20 && text.All(c => !char.IsLetter(c)) ? new Constant(text) : new Computed(Function.FromJson, text);
            default:
                return new Constant(text is "" ? "null" : text);
        }
    }

    /// <summary>Traces the IDs in the name of a field, such as <c>order[7][note]</c>.</summary>
    public Value TraceName(string name) => TraceName(name, "", Request.Query.Concat(Request.Body?.Form ?? []).Select(field => field.Name));

    // Numbers that count from 0 are positions.
    private Value TraceName(string name, string owner, IEnumerable<string> neighbors)
    {
        List<Value> parts = [];
        var done = 0;
        foreach (var id in IdInName().Matches(name).Where(id => id.Value.All(char.IsAsciiDigit) || Shapes.IsRandom(id.Value)))
        {
            var before = name[..id.Index];
            if (!neighbors.Any(other => other.StartsWith(before + "0", StringComparison.Ordinal)) || id.Length > 3)
            {
                parts.AddRange(name[done..id.Index], Trace("id", id.Value, before is "" ? owner : before));
                done = id.Index + id.Length;
            }
        }

        return Value.Join([.. parts, name[done..]]);
    }

    private static Value AsNumber(Value traced, string text) => traced switch
    {
        Literal => new Constant(text),
        Computed { Function: Function.Recorded, Arguments: [var name, _] } => new Computed(Function.Recorded, name, new Constant(text)),
        _ => new Computed(Function.ToInteger, traced),
    };

    private Value Trace(string name, string text, string topic, bool isSegment = false)
    {
        if (text is "" or "true" or "false" || name == "code_challenge_method")
        {
            return text;
        }

        // 1. The person typed it, an earlier request made it, or it has parts.
        if ((origins.Personal.Find(step, isSegment ? topic : name, text) ?? origins.Made.Known(text) ?? Unwrap(name, text)) is { } known)
        {
            return known;
        }

        // 2. Look for the whole value in cookies and responses, or see whether the browser made it.
        var isToken = Shapes.IsToken(name, text);
        var wanted = new Wanted(name, text, topic, IsDistinct: isToken || IsDistinct(text));
        if (Search(wanted, out var choice) is { } found)
        {
            return found;
        }

        // 3. A credential is never written. A signature is none, because it is of no use for another request.
        if ((isToken && !name.EndsWith("signature", StringComparison.OrdinalIgnoreCase)) || origins.IsPrivate(name, text))
        {
            return origins.SecretFor(name, text);
        }

        // 4. It stays, except for what can be traced inside it.
        var traced = origins.Personal.Replace(step, name, text, piece => TraceInside(name, piece, text));
        return traced is Literal ? AsRecorded(wanted, choice) ?? traced : traced;
    }

    /// <summary>Marks a value that stays although it may have to differ, so that the message of a failure names it.</summary>
    private Computed? AsRecorded(Wanted wanted, Choice? choice)
    {
        var text = wanted.Text;
        var label = string.Join(' ', Shapes.WordsOf(wanted.Hint).DefaultIfEmpty("value"));
        label = wanted.Hint == wanted.Name && wanted.Name is not "" ? wanted.Name : label;
        var wasReceived = choice is not null && origins.Choices.MayDiffer(choice);
        var looksLikeId = wanted.IsKey && text is not "0" && (text.All(char.IsAsciiDigit) || Shapes.IsRandom(text));
        if (!wanted.IsPlain && (wasReceived || looksLikeId || (text.Length >= LongValue && Shapes.IsRandom(text))))
        {
            Remarks.Add(new(RemarkKind.AsRecorded, text.Length < LongValue ? $"{label} {text} in {step}" : $"{label} in {step}"));
            return new(Function.Recorded, label, text);
        }

        // A refusal of the very same body is often one of a duplicate.
        var mayRepeat = journey.Texts is [] && journey.Kept.Find(kept => kept.Step == step)?.Text == text;
        return mayRepeat && char.IsUpper(text[0]) ? new(Function.Recorded, label, text) : null;
    }

    private bool IsDistinct(string text) =>
        Shapes.IsRandom(text) || Distinct().IsMatch(text) || (!text.Contains(' ') && journey.MentionsStored(text));

    private Value? Search(Wanted wanted, out Choice? choice)
    {
        choice = null;
        if (wanted.IsDistinct && FromCookie(wanted.Text) is { } cookie)
        {
            return cookie;
        }

        // A sentence is no ID.
        if (wanted.Text is not ("0" or "-1") && (wanted.IsDistinct || !wanted.Text.Contains(' ')))
        {
            choice = origins.Choices.Choose(step, wanted);
            if (origins.Choices.VariableOf(choice) is { } variable)
            {
                Explain(choice, variable);
                return variable;
            }
        }

        return Guess(wanted) ?? origins.Made.Make(Request, wanted) ?? FromBase64(wanted.Name, wanted.Text);
    }

    // Only the first use of a variable gets a remark.
    private void Explain(Choice choice, Variable variable)
    {
        var isFirst = origins.Choices.All.Find(other => origins.Choices.VariableOf(other) == variable)!.Step == journey.Steps.IndexOf(step);
        var source = $"{choice.Taken!.JsonPath ?? variable.Hint} from {journey.Steps[variable.Source!.Value]}";
        if (isFirst && choice.Taken.IsByPosition && !Shapes.IsToken(choice.Wanted.Name, choice.Wanted.Text))
        {
            Remarks.Add(new(RemarkKind.ByPosition, source));
        }
        else if (isFirst && choice.IsGuess)
        {
            Remarks.Add(new(RemarkKind.Guessed, $"{choice.Wanted.Hint} in {step} is {source}"));
        }
    }

    /// <summary>Traces the parts of a value that has a structure: an authorization, JSON, GraphQL, or an address.</summary>
    private Value? Unwrap(string name, string text)
    {
        if (RecordedAccount.OfBasic(text) is [var user, var password])
        {
            return Value.Join("Basic ", new Computed(Function.ToBase64, Value.Join(Trace("user", user), ":", Trace("password", password))));
        }

        if (text.Split(' ') is [var scheme, var token]
            && (scheme == "Bearer" || name.EndsWith("authorization", StringComparison.OrdinalIgnoreCase)))
        {
            return Value.Join(scheme + " ", Trace("token", token));
        }

        if (LooseJson.Parse(text) is { } json)
        {
            var traced = TraceJson(json);
            var varies = traced.AndParts().Any(part => part is not (Literal or Structure or Constant));
            return varies ? new Computed(Function.ToJson, traced) : text;
        }

        if (GraphQl.IsDocument(name, text))
        {
            return TraceDocument(name, text);
        }

        if (text.StartsWith(journey.Target.AbsoluteUri, StringComparison.Ordinal))
        {
            return Value.Join(new Computed(Function.Target), TracePath(text[journey.Target.AbsoluteUri.Length..]));
        }

        return text[0] == '/' && !text.Contains(' ') && !Shapes.IsRandom(text) && !Shapes.IsToken(name, text) && text.Count('/') < 20
            && !text.Contains("%2F", StringComparison.OrdinalIgnoreCase) && !origins.IsPrivate(name, text)
                ? TracePath(text)
                : null;
    }

    // Outside its quotes, a document has no typed text, even if it has the same word.
    private Value TraceDocument(string name, string document)
    {
        List<Value> parts = [];
        var done = 0;
        foreach (var text in GraphQl.TextsIn(name, document))
        {
            parts.Add(TraceInside(name, document[done..text.Start], document, GraphQl.CanHaveValue));
            done = text.Start + text.Length;
            parts.AddRange(Trace(text.Name, text.Text) switch
            {
                Literal => [document[text.Start..done]],
                var traced when text.HasEscapes => traced.Pieces.Select(Escape),
                var traced => [traced],
            });
        }

        return Value.Join([.. parts, TraceInside(name, document[done..], document, GraphQl.CanHaveValue)]);

        static Value Escape(Value piece) =>
            piece is Literal literal ? RequestValues.EncodeJson(literal.Text) : new Encoded(piece, PartEncoding.Json);
    }

    private Value TracePath(string pathAndQuery)
    {
        var halves = pathAndQuery.Split('?', 2);
        var segments = halves[0].Split('/');
        var path = Value.Join("/", segments.Select(TraceSegment));
        return halves is [_, var query] ? Value.Join(path, "?", Value.Join("&", query.Split('&').Select(TracePair))) : path;

        // A segment can have parameters, such as ';jsessionid=…'.
        Value TraceSegment(string segment, int at)
        {
            var parts = segment.Split(';');
            var traced = Trace("id", Uri.UnescapeDataString(parts[0]), Shapes.TopicOf(segments[..at]), isSegment: true);
            return Value.Join(";", [Escape(parts[0], traced), .. parts[1..].Select(TracePair)]);
        }

        Value TracePair(string pair) => pair.Split('=', 2) is [var name, var value]
            ? Value.Join(Escape(name, TraceName(HttpUtility.UrlDecode(name))), "=", TraceValue(name, value))
            : Escape(pair, Trace("", HttpUtility.UrlDecode(pair)));

        Value TraceValue(string name, string value) =>
            Escape(value, Trace(HttpUtility.UrlDecode(name), HttpUtility.UrlDecode(value), Shapes.TopicOf(segments)));

        static Value Escape(string written, Value traced) => traced switch
        {
            Literal => written,
            Computed { Function: Function.Challenge or Function.NewHex or Function.NewGuidDigits } => traced,
            _ when written.All(char.IsAsciiDigit) || Guid.TryParse(written, out _) => traced,
            _ => EscapeAll(traced),
        };

        static Value EscapeAll(Value value) => value switch
        {
            Literal { Text: var text } => Uri.EscapeDataString(text),
            Joined => Value.Join(value.Pieces.Select(EscapeAll)),
            _ => new Encoded(value, PartEncoding.Percent),
        };
    }

    /// <summary>Finds an address that the response to a change named as a whole, in its JSON or in <c>Location</c>.</summary>
    private Variable? NamedAddress()
    {
        string[] forms = [Request.Address.PathAndQuery, Request.Address.AbsoluteUri];
        if (journey.LatestBefore(step).FirstOrDefault(each => each.Request.Writes) is not { IsPage: false } source
            || !(Shapes.MayVary(forms[0]) || journey.MentionsStored(forms[0])))
        {
            return null;
        }

        var header = source.Response.ResponseHeaders.Find(each => forms.Contains(each.Value));
        var leaf = forms.Where(form => Escapes.Contains(source.Content, form))
            .SelectMany(form => LooseJson.Parse(source.Content)?.Leaves(form) ?? []).FirstOrDefault(each => !each.Path.Contains('['));
        if (header is not null)
        {
            return new(header.Name, origins.Sources.In(source, ExtractionKind.Header, header.Name));
        }

        return leaf is null ? null : new(leaf.Name, origins.Sources.In(source, ExtractionKind.Json, leaf.Path));
    }

    /// <summary>Traces the named values and the tokens in a text of any format, such as XML or GraphQL.</summary>
    private Value TraceInside(string name, string piece, string whole, Func<string, Group, bool>? canHaveValue = null)
    {
        List<Value> parts = [];
        var done = 0;
        foreach (Match match in Inner().Matches(piece))
        {
            var (inner, named) = (match.Groups["value"], match.Groups["name"]);
            var isValue = named.Success ? canHaveValue?.Invoke(piece, named) ?? true : Shapes.IsRandom(inner.Value);
            if (isValue && inner.Length < whole.Length && whole.Length < 100_000)
            {
                parts.AddRange(piece[done..inner.Index], Trace(named.Success ? named.Value : name, inner.Value));
                done = inner.Index + inner.Length;
            }
        }

        return Value.Join([.. parts, piece[done..]]);
    }

    private VisitStep? LastPage() => journey.LatestBefore(step).FirstOrDefault(each => each.ShowsPage);

    // A cookie is read when it is needed, because any response can renew it.
    private Value? FromCookie(string text)
    {
        var setter = journey.LatestBefore(step).SelectMany(each => each.Hops).FirstOrDefault(hop => hop.SetCookies.Exists(HasText));
        if (setter?.SetCookies.Find(HasText)?.Name is not { } name)
        {
            return null;
        }

        var line = setter.ResponseHeaders.ValuesOf("Set-Cookie")
            .FirstOrDefault(each => each.StartsWith(name, StringComparison.Ordinal), "");
        var path = CookiePath().Match(line) is { Success: true } given ? given.Groups[1].Value : setter.Address.AbsolutePath;
        var address = (setter.Address.Host == journey.Target.Host ? "" : setter.Address.Origin()) + path;
        return address == "/" ? new Computed(Function.Cookie, name) : new Computed(Function.Cookie, name, address);

        bool HasText(Field cookie) => cookie.Value == text;
    }

    /// <summary>Assumes the usual place of a token, if the file lacks cookies or the body of the last page.</summary>
    private Value? Guess(Wanted wanted)
    {
        if (wanted.IsDistinct && (Shapes.IsToken(wanted.Name, wanted.Text) || Shapes.IsRandom(wanted.Text))
            && !Shapes.PasswordName().IsMatch(wanted.Name) && LastPage() is { Response.Content: null } page
            && Request.Body?.Form?.ValueOf(wanted.Name) == wanted.Text && Request.Values.ValueOf("grant_type") is "")
        {
            var selector = $"[name={Scope.Quote(wanted.Name)}]";
            return new Variable(wanted.Name, origins.Sources.In(page, ExtractionKind.Attribute, selector, "value"));
        }

        return wanted.Name.ToUpperInvariant() switch
        {
            "X-XSRF-TOKEN" when Request.Cookies is [] => new Computed(Function.Cookie, "XSRF-TOKEN"),
            "X-CSRFTOKEN" when Request.Cookies is [] => new Computed(Function.Cookie, "csrftoken"),
            _ => null,
        };
    }

    private Computed? FromBase64(string name, string text)
    {
        var decoded = text.Length >= 8 && Base64.IsValid(text) ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : "";
        return decoded.All(c => c is >= ' ' and <= '~') && Trace(name, decoded) is not (Literal or Secret) and var inner
            ? new Computed(Function.ToBase64, inner)
            : null;
    }

    // A word with a digit that is no date or version, a very long one that is no name of a class, or a time.
    [GeneratedRegex(@"^(?![\d./-]{8,10}$)(?=.*\d)[^\s,;]{8,}$|^(?!([A-Z][a-z]{2,})+$)[A-Za-z]{24,}$|^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d")]
    private static partial Regex Distinct();

    [GeneratedRegex("""
        (?<!<\?xml\s[^>]{0,60})\b(?<name>\w{1,40})
        (>(?<value>[^<>\s]+)(?=</) | ["']?\s?[=:]\s?("(?<value>[^"\s]+)" | '(?<value>[^'\s]+)' | (?<value>[\w.-]+)))
        | (?<value>eyJ[\w.-]+ | [\w-]{8,})
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Inner();

    // A GUID, a long number or a random word, or any number that is the whole name or stands in brackets. 'address_1' has no ID.
    [GeneratedRegex("""
        (?<![A-Za-z0-9]) ([0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}
            | [0-9]{3,}(?!-[0-9]) | (?=[A-Za-z]*[0-9])[A-Za-z0-9]{16,}) (?![A-Za-z0-9])
        | (?<=^|\[) [0-9]+ (?=$|\])
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex IdInName();

    [GeneratedRegex(@";\s*path=([^;\s]+)", Shapes.AnyCase)]
    private static partial Regex CookiePath();
}
