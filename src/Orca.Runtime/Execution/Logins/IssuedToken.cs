using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;

namespace Orca.Execution.Logins;

/// <summary>A token as its source has given it.</summary>
internal sealed class IssuedToken
{
    // Longer than any run, and short enough for a timer.
    private const double MostSeconds = 30 * 24 * 3600;
    private const int MaxDepth = 3;

    private IssuedToken(string value, TimeSpan? lifetime) => (Value, Lifetime) = (value, lifetime);

    public string Value { get; }

    /// <summary>Gets how long it is valid from the request for it, or null if that is unknown.</summary>
    public TimeSpan? Lifetime { get; }

    /// <summary>Checks a token, and takes the lifetime of a JWT if no other is known.</summary>
    /// <param name="value">The token.</param>
    /// <param name="seconds">Its lifetime as its source has stated it, or null.</param>
    /// <param name="issuerTime">The <c>Date</c> of the response with the token, or null.</param>
    /// <param name="now">This drone's time.</param>
    /// <exception cref="FormatException">It can't be used. The message is the end of a sentence.</exception>
    public static IssuedToken Create(string? value, double? seconds, DateTimeOffset? issuerTime, DateTimeOffset now)
    {
        if (string.IsNullOrEmpty(value) || value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new FormatException("a token that is empty, or has characters that a header can't carry");
        }

        seconds ??= FindLifetime(value, issuerTime, now);
        return seconds <= 0
            ? throw new FormatException("a token that has already expired")
            : new(value, seconds is { } known ? TimeSpan.FromSeconds(Math.Min(known, MostSeconds)) : null);
    }

    /// <summary>Returns the <c>exp</c> of a JWT in seconds since 1970, or null for any other token.</summary>
    public static double? ReadExpiry(string token) => ReadNumber(ReadClaims(token), "exp");

    /// <summary>Finds <c>expires_in</c> or <c>expiresIn</c> in a response, also in an object inside it.</summary>
    public static double? FindExpiresIn(JsonElement json, int depth = 0) => json.ValueKind != JsonValueKind.Object || depth > MaxDepth
        ? null
        : ReadNumber(json, "expires_in") ?? ReadNumber(json, "expiresIn") ?? ReadNumber(json, "ExpiresIn")
            ?? json.EnumerateObject().Select(member => FindExpiresIn(member.Value, depth + 1)).FirstOrDefault(found => found is not null);

    /// <summary>Parses JSON whose texts are all valid. For anything else, the result is undefined.</summary>
    public static JsonElement Parse(ReadOnlySpan<byte> text)
    {
        try
        {
            text = text.StartsWith("\uFEFF"u8) ? text[3..] : text;
            for (var reader = new Utf8JsonReader(text); reader.Read();)
            {
                _ = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? reader.GetString() : null;
            }

            return JsonElement.Parse(text);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return default;
        }
    }

    /// <summary>Reads a text, or returns null if it is missing or empty.</summary>
    public static string? ReadText(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text
            ? text
            : null;

    /// <summary>Reads a number, which some providers write as a text.</summary>
    public static double? ReadNumber(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value)
        && double.TryParse(value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
            ? number
            : null;

    // The issuer's clock may differ from this one, so its own times come first. But a test's function may return a token from a cache,
    // of which less is left than it had when it was issued.
    private static double? FindLifetime(string token, DateTimeOffset? issuerTime, DateTimeOffset now)
    {
        var claims = ReadClaims(token);
        if (ReadNumber(claims, "exp") is not { } expiry)
        {
            return null;
        }

        var whole = expiry - (ReadNumber(claims, "iat") ?? ReadNumber(claims, "nbf"));
        var left = expiry - ((issuerTime ?? now).ToUnixTimeMilliseconds() / 1e3);
        return whole is not { } most ? left : left > 0 || issuerTime is not null ? Math.Min(most, left) : most;
    }

    private static JsonElement ReadClaims(string token) => token.Split('.') is [_, var claims, _] && Base64Url.IsValid(claims)
        ? Parse(Base64Url.DecodeFromChars(claims))
        : default;
}
