using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orca.Execution.Requests;
using Orca.Tool.Scripts;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes the C# that computes a value.</summary>
internal static class Functions
{
    private static readonly Dictionary<Function, Form> Forms = new()
    {
        [Function.Target] = new("user.Context.Target!.AbsoluteUri"),
        [Function.Cookie] = new("user.ReadCookie({0})"),
        [Function.DataFile] = new("await File.ReadAllBytesAsync(test.Data({0}).Path, ct)"),
        [Function.FileAtPath] = new("new FileInfo({0})"),
        [Function.Unique] = new("user.Unique({0})"),
        [Function.UniqueLike] = new("user.Unique({1}, like: {2})"),
        [Function.Recorded] = new("user.Recorded({0})"),
        [Function.OpenPage] = new("page.Address.AbsoluteUri"),
        [Function.NewGuid] = new("Guid.NewGuid().ToString()", InText: "Guid.NewGuid()"),
        [Function.NewGuidDigits] = new("Guid.NewGuid().ToString(\"N\")", InText: "Guid.NewGuid():N"),
        [Function.NewHex] = new("RandomNumberGenerator.GetHexString({0}, true)", typeof(RandomNumberGenerator)),
        [Function.NewPkce] = new("user.NewPkce()"),
        [Function.Verifier] = new("{0}.Verifier"),
        [Function.Challenge] = new("{0}.Challenge"),
        [Function.UnixSeconds] = Number("DateTimeOffset.UtcNow.ToUnixTimeSeconds()"),
        [Function.UnixMilliseconds] = Number("DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()"),
        [Function.IsoSeconds] = new("DateTime.UtcNow.ToString(\"s\")"),
        [Function.IsoMilliseconds] = new("DateTime.UtcNow.ToString(\"O\")[..23]"),
        [Function.Suffix] = new("{1}[^{2}..]"),
        [Function.ToSlug] = new("{0}.ToLowerInvariant().Replace(' ', '-')"),
        [Function.ToHtml] = new("System.Net.WebUtility.HtmlEncode({0})"),
        [Function.ToBase64] = new("Convert.ToBase64String(Encoding.UTF8.GetBytes({0}))", typeof(Encoding)),
        [Function.ToBytes] = new("Encoding.UTF8.GetBytes({0})", typeof(Encoding)),
        [Function.ToInteger] = new("long.Parse({0})"),
        [Function.ToJson] = new("JsonSerializer.Serialize({0})", typeof(JsonSerializer)),
        [Function.FromBase64] = new("Convert.FromBase64String({0})"),
        [Function.FromJson] = new("JsonElement.Parse({0})", typeof(JsonElement)),
    };

    public static string Write(this ProgramText code, Function function, string[] arguments, bool isInText = false)
    {
        var form = Forms[function];
        if (form.Uses is { } type)
        {
            code.Import(type);
        }

        var format = isInText ? form.InText ?? form.Format : form.Format;
        return string.Format(CultureInfo.InvariantCulture, format, [string.Join(", ", arguments), .. arguments]);
    }

    public static string Write(this ProgramText code, RequestPart part)
    {
        var random = $"user.Random.NextInt64({ValueText.Format(part.From)}, {ValueText.Format(part.To)})";
        var time = $"DateTimeOffset.UtcNow{Add("Seconds", part.From)}{Add("Months", part.Months)}{Add("Milliseconds", part.Milliseconds)}";
        return part.Kind switch
        {
            PartKind.RandomText => $"{code.Import(typeof(RandomNumberGenerator))}.GetString({Quote(part.Text)}, {part.To})",
            PartKind.RandomInt => $"{random}.ToString({Invariant()})",
            PartKind.RandomFloat => $"({random} / 1e6m).ToString({Invariant()})",
            PartKind.Timestamp => $"{time}.ToUnixTimeSeconds().ToString()",
            _ => $"{time}.ToString({Quote(part.Text)}, {Invariant()})",
        };

        string Invariant() => $"{code.Import(typeof(CultureInfo))}.InvariantCulture";

        static string Add(string unit, long amount) => amount == 0 ? "" : $".Add{unit}({ValueText.Format(amount)})";
    }

    private static Form Number(string expression) => new($"{expression}.ToString()", InText: expression);

    /// <summary>In a format, <c>{0}</c> is all arguments, and <c>{1}</c> the first. Interpolation can take a shorter one.</summary>
    private sealed record Form(string Format, Type? Uses = null, string? InText = null);
}
