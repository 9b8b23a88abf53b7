using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Orca.Pages.Values;

namespace Orca.Pages;

/// <summary>The calls that pages send by themselves, from the data file of a recorded test. Thread-safe.</summary>
/// <remarks>
/// Each line is a JSON object with a <c>part</c> (the number of its group) and an <c>address</c>. It can also have a <c>method</c>,
/// <c>headers</c>, a body in <c>json</c> or URL-encoded in <c>form</c>, the seconds to <c>think</c> before it, <c>together</c> to send it
/// beside the line above, the expected <c>status</c>, and expected JSON values in <c>ensure</c>. To omit a request, delete its line.
/// <c>{{token}}</c> stands for a value that the test passes. Orca fills in <c>{{$guid}}</c>, <c>{{$cookie name}}</c>, and the current
/// time: <c>{{$timestamp}}</c>, <c>{{$milliseconds}}</c>, and <c>{{$now}}</c> (ISO 8601 in UTC, without the Z).
/// </remarks>
public sealed partial class CallList
{
    private readonly string _file;
    private readonly ILookup<int, ListedCall> _parts;

    internal CallList(DataFile file) => (_file, _parts) = (file.Name, file.ReadJsonLines<ListedCall>().ToLookup(call => call.Part));

    /// <summary>Sends and checks the calls of one part of the file, each as a step. Returns the last response.</summary>
    /// <param name="user">The user.</param>
    /// <param name="part">The number of the part.</param>
    /// <param name="values">The values of its placeholders, such as <c>new { token }</c> for <c>{{token}}</c>.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="PageException">The part or a value is missing, or a response fails its check.</exception>
    public async Task<WebPage> SendAsync(VirtualUser user, int part, object values, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(user);
        var given = JsonSerializer.SerializeToElement(values);
        List<Task<WebPage>> running = [];
        foreach (var call in _parts[part])
        {
            if (!call.Together)
            {
                await Task.WhenAll(running);
                running.Clear();
                await WebPage.ThinkAsync(user, call.Think);
            }

            running.Add(SendAsync(user, call, given, ct));
        }

        return (await Task.WhenAll(running)).LastOrDefault()
            ?? throw new PageException($"{_file} has no part {part}. Remove this line of the test, or add the calls.");
    }

    private async Task<WebPage> SendAsync(VirtualUser user, ListedCall listed, JsonElement given, CancellationToken ct)
    {
        var call = (listed.Headers ?? []).Aggregate(user.Call(), (rest, header) => rest.Header(header.Key, Fill(header.Value)));
        if (listed.Json is { } json)
        {
            call = call.Body(Fill(json.GetRawText(), JavaScriptEncoder.Default.Encode), "application/json");
        }
        else if (listed.Form is { } form)
        {
            call = call.Body(Fill(form, Uri.EscapeDataString), "application/x-www-form-urlencoded");
        }

        var reply = await call.SendAsync(listed.Method ?? "GET", Fill(listed.Address, Uri.EscapeDataString), ct);
        reply.EnsureStatus(listed.Status ?? reply.Status);
        return (listed.Ensure ?? []).Aggregate(reply, (_, expected) => reply.EnsureJson(expected.Key, expected.Value));

        string Fill(string? text, Func<string, string>? escape = null) =>
            Placeholder().Replace(text ?? "", match => (escape ?? (value => value))(ValueOf(match.Groups[1].Value)));

        string ValueOf(string name) => name.Split(' ', 2) switch
        {
            ["$guid"] => $"{Guid.NewGuid()}",
            ["$timestamp"] => $"{user.Context.Clock.GetUtcNow().ToUnixTimeSeconds()}",
            ["$milliseconds"] => $"{user.Context.Clock.GetUtcNow().ToUnixTimeMilliseconds()}",
            ["$now"] => $"{user.Context.Clock.GetUtcNow():O}"[..23],
            ["$cookie", var cookie] => user.ReadCookie(cookie),
            _ => JsonPath.Read(given, name) ?? throw new PageException($"Part {listed.Part} of {_file} needs '{name}'. Pass that value."),
        };
    }

    [GeneratedRegex(@"\{\{([^{}]+)\}\}")]
    private static partial Regex Placeholder();
}

/// <summary>A line of the file.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record ListedCall
{
    public required int Part { get; init; }

    /// <summary>Gets the seconds to wait before it.</summary>
    public double Think { get; init; }

    /// <summary>Gets whether it runs beside the call before it.</summary>
    public bool Together { get; init; }

    public string? Method { get; init; }

    public required string Address { get; init; }

    public Dictionary<string, string>? Headers { get; init; }

    public JsonElement? Json { get; init; }

    public string? Form { get; init; }

    public int? Status { get; init; }

    /// <summary>Gets the arguments of <see cref="WebPage.EnsureJson"/>.</summary>
    public Dictionary<string, string?>? Ensure { get; init; }
}
