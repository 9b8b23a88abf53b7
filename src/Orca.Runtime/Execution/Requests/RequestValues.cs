using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Execution.Requests;

/// <summary>The functions that compute the values of requests and handlers, by the rules of JavaScript where it has some.</summary>
/// <remarks>
/// <c>orca new</c> copies the source of those that a program needs, so that it sends the same. So each has a separate name, uses only .NET
/// and the others, and stands between empty lines at this indent.
/// </remarks>
internal static class RequestValues
{
    public static string Require(Dictionary<string, JsonNode?> values, string name) =>
        AsText(values.GetValueOrDefault(name) ?? throw new InvalidOperationException($"No response has given '{name}' a value."));

    // A part of a body keeps the whole body in memory, and so does its clone.
    public static JsonNode? Detach(JsonNode? value)
    {
        try
        {
            return value?.Parent is null ? value : JsonNode.Parse(value.ToJsonString());
        }
        catch (InvalidOperationException)
        {
            // .NET can't write half of a surrogate pair.
            return value!.DeepClone();
        }
    }

    public static string? ReadHeader(HttpHeaders headers, HttpContent? content, string name) =>
        headers.NonValidated.TryGetValues(name, out var found) || content?.Headers.NonValidated.TryGetValues(name, out found) == true
            ? found.ToString()
            : null;

    public static string? ReadFirstHeader(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var found)
        || response.Content.Headers.NonValidated.TryGetValues(name, out found)
            ? found.FirstOrDefault()
            : null;

    public static string? ReadText(JsonElement value) =>
        value.ValueKind is JsonValueKind.String or JsonValueKind.Null ? value.GetString() : value.GetRawText();

    public static JsonNode? ParseBody(string text, string? mediaType)
    {
        var isJson = mediaType?.Contains("json", StringComparison.OrdinalIgnoreCase) == true || text.TrimStart() is ['{' or '[', ..];
        return (isJson ? ParseJson(text) : null) ?? text;
    }

    public static JsonNode? ParseJson(JsonNode? value)
    {
        try
        {
            return TypeOf(value) == "string" ? JsonNode.Parse(AsText(value)) : value;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static string WriteJson(JsonNode? value) => value is null || (value is JsonValue && TypeOf(value) != "string")
        ? WriteNumber(value?.ToJsonString() ?? "null")
        : Regex.Replace(
            value.ToJsonString(new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }),
            @"""(?>[^""\\]+|\\.)*""|-?\d[\d.eE+-]*",
            token => WriteNumber(token.Value));

    // Writes 1.50 as 1.5, and 1e3 as 1000. Unlike in JavaScript, a long integer keeps its digits. Other JSON stays as it is.
    public static string WriteNumber(string json)
    {
        var isInteger = json != "-0" && !json.AsSpan().ContainsAny(".eE");
        if (isInteger || !double.TryParse(json, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
        {
            return json;
        }

        var shortest = number.ToString(CultureInfo.InvariantCulture);
        return Math.Abs(number) switch
        {
            0 => "0",
            >= 1e-6 and < 1e21 => decimal.Parse(shortest, NumberStyles.Float, CultureInfo.InvariantCulture)
                .ToString(CultureInfo.InvariantCulture),
            double.PositiveInfinity => json,
            _ => Regex.Replace(shortest, "E([+-])0*", "e$1"),
        };
    }

    public static string TypeOf(JsonNode? value) => value?.GetValueKind() switch
    {
        null => "undefined",
        JsonValueKind.String => "string",
        JsonValueKind.Number => "number",
        JsonValueKind.True or JsonValueKind.False => "boolean",
        _ => "object",
    };

    public static string AsText(JsonNode? value) => TypeOf(value) == "string" ? value!.GetValue<string>() : WriteJson(value);

    public static double ToDouble(JsonNode? value) => AsText(value) switch
    {
        "true" => 1,
        "false" or "" => 0,
        var text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : double.NaN,
    };

    public static JsonNode? AsNumber(JsonNode? value) => ToDouble(value) is var number && double.IsFinite(number) ? number : null;

    public static bool IsTrue(JsonNode? value) => TypeOf(value) switch
    {
        "undefined" => false,
        "string" => AsText(value).Length > 0,
        "object" => true,
        _ => ToDouble(value) != 0,
    };

    public static JsonNode? Member(JsonNode? value, JsonNode? key) => (value, AsText(key)) switch
    {
        (JsonObject members, var name) => members[name],
        (JsonArray items, "length") => items.Count,
        (JsonArray items, var name) => int.TryParse(name, CultureInfo.InvariantCulture, out var i) ? items.ElementAtOrDefault(i) : null,
        (_, "length") when TypeOf(value) == "string" => AsText(value).Length,
        (_, var name) when TypeOf(value) == "string" && int.TryParse(name, CultureInfo.InvariantCulture, out var i) =>
            AsText(value) is var text && i >= 0 && i < text.Length ? text[i..(i + 1)] : null,
        _ => null,
    };

    public static bool HasMember(JsonNode? value, JsonNode? key) => value switch
    {
        JsonObject members => members.ContainsKey(AsText(key)),
        JsonArray items when int.TryParse(AsText(key), CultureInfo.InvariantCulture, out var i) => i >= 0 && i < items.Count,
        _ => Member(value, key) is not null,
    };

    public static string TypeOfMember(JsonNode? value, JsonNode? key) =>
        Member(value, key) is null && HasMember(value, key) ? "object" : TypeOf(Member(value, key));

    public static JsonNode? And(JsonNode? left, JsonNode? right) => IsTrue(left) ? right : left;

    public static JsonNode? Or(JsonNode? left, JsonNode? right) => IsTrue(left) ? left : right;

    public static JsonNode? OrElse(JsonNode? left, JsonNode? right) => left ?? right;

    public static JsonNode? Choose(JsonNode? condition, JsonNode? ifTrue, JsonNode? ifFalse) => IsTrue(condition) ? ifTrue : ifFalse;

    public static bool IsSame(JsonNode? left, JsonNode? right) => JsonNode.DeepEquals(left, right);

    public static bool IsAlike(JsonNode? left, JsonNode? right) =>
        TypeOf(left) == TypeOf(right) ? IsSame(left, right) : ToDouble(left) == ToDouble(right);

    public static bool IsLess(JsonNode? left, JsonNode? right) => TypeOf(left) == "string" && TypeOf(right) == "string"
        ? string.CompareOrdinal(AsText(left), AsText(right)) < 0
        : ToDouble(left) < ToDouble(right);

    public static bool IsAtMost(JsonNode? left, JsonNode? right) =>
        left is not null && right is not null && (IsLess(left, right) || IsAlike(left, right));

    public static bool IsArray(JsonNode? value) => value is JsonArray;

    public static bool Includes(JsonNode? whole, JsonNode? part) => whole is JsonArray items
        ? items.Any(item => IsSame(item, part))
        : TypeOf(whole) == "string" && AsText(whole).Contains(AsText(part), StringComparison.Ordinal);

    public static bool StartsWith(JsonNode? whole, JsonNode? part) =>
        TypeOf(whole) == "string" && AsText(whole).StartsWith(AsText(part), StringComparison.Ordinal);

    // A missing value stays missing, so that no request carries "Bearer null".
    public static JsonNode? Plus(JsonNode? left, JsonNode? right) => (TypeOf(left), TypeOf(right)) switch
    {
        ("undefined", _) or (_, "undefined") => null,
        ("number", "number") => ToDouble(left) + ToDouble(right) is var sum && double.IsFinite(sum) ? sum : null,
        _ => JoinItems(left) + JoinItems(right),
    };

    public static string JoinItems(JsonNode? value) =>
        value is JsonArray items ? string.Join(',', items.Select(item => item is null ? "" : JoinItems(item))) : AsText(value);

    public static JsonNode? Split(JsonNode? value, JsonNode? separator, JsonNode? limit)
    {
        if (TypeOf(value) != "string")
        {
            return null;
        }

        var pieces = (separator is null ? null : JoinItems(separator)) switch
        {
            null => [AsText(value)],
            "" => AsText(value).Select(character => $"{character}"),
            var between => AsText(value).Split(between),
        };
        var count = unchecked((uint)(long)(ToInteger(limit, -1) % (1L << 32)));
        return new JsonArray([.. pieces.Take(int.CreateSaturating(count)).Select(piece => (JsonNode)piece)]);
    }

    public static JsonNode? Slice(JsonNode? value, JsonNode? start, JsonNode? end)
    {
        if (value is not JsonArray && TypeOf(value) != "string")
        {
            return null;
        }

        var length = (value as JsonArray)?.Count ?? AsText(value).Length;
        var first = Locate(ToInteger(start, 0));
        var range = first..Math.Max(first, Locate(ToInteger(end, length)));
        return value is JsonArray items
            ? new JsonArray([.. items.Take(range).Select(item => Detach(item))])
            : (JsonNode)AsText(value)[range];

        int Locate(double index) => (int)Math.Clamp(index < 0 ? length + index : index, 0, length);
    }

    public static string? Substring(JsonNode? value, JsonNode? start, JsonNode? end)
    {
        if (TypeOf(value) != "string")
        {
            return null;
        }

        var text = AsText(value);
        var one = (int)Math.Clamp(ToInteger(start, 0), 0, text.Length);
        var other = (int)Math.Clamp(ToInteger(end, text.Length), 0, text.Length);
        return text[Math.Min(one, other)..Math.Max(one, other)];
    }

    // Replaces only the first occurrence.
    public static string? Replace(JsonNode? value, JsonNode? part, JsonNode? replacement)
    {
        if (TypeOf(value) != "string" || part is null || replacement is null)
        {
            return null;
        }

        var (text, found) = (AsText(value), JoinItems(part));
        var at = text.IndexOf(found, StringComparison.Ordinal);
        if (at < 0)
        {
            return text;
        }

        var (before, after) = (text[..at], text[(at + found.Length)..]);
        var inserted = Regex.Replace(
            JoinItems(replacement), @"\$[$&`']", mark => mark.Value[1] switch { '&' => found, '`' => before, '\'' => after, _ => "$" });
        return before + inserted + after;
    }

    // JavaScript's white space has U+FEFF, but not U+0085.
    public static string? Trim(JsonNode? value) => TypeOf(value) != "string" ? null : AsText(value).Trim(
    [
        .. "\t\n\v\f\r \u00A0\u1680\u2028\u2029\u202F\u205F\u3000\uFEFF",
        .. "\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A",
    ]);

    public static double ToInteger(JsonNode? value, double ifMissing)
    {
        var number = value is null ? ifMissing : ToDouble(value);
        return double.IsNaN(number) ? 0 : Math.Truncate(number);
    }

    // Keeps the characters that a form's syntax uses, and escapes that are already there.
    public static string EncodeForm(string text) =>
        Regex.Replace(text, "%(?![0-9A-Fa-f]{2})|[^!#-;=?-_a-z|~]+", found => Uri.EscapeDataString(found.Value));

    public static string EncodeField(string text) => Uri.EscapeDataString(text).Replace("%20", "+", StringComparison.Ordinal);

    // A value right after the server must not change the server. The address already has the slash.
    public static string EncodePath(string text) => text switch
    {
        ['/', .. var path] => path,
        "" or ['?', ..] => text,
        _ => throw new InvalidOperationException("A value from a response follows the server in this address, so it must begin with /."),
    };

    public static string EncodeJson(string text) =>
        ((JsonNode)text).ToJsonString(new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })[1..^1];
}
