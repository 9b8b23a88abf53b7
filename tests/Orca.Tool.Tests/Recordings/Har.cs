using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Tool.Commands;
using Orca.Tool.Recordings;
using Orca.Tool.Writing;

namespace Orca.Tests.Tool.Recordings;

/// <summary>Builds a HAR file as Chrome writes it, with a request every 100 ms.</summary>
internal sealed class Har(string origin = "http://shop.test")
{
    public const string Password = "S3cret/p&ss+word";
    public const string Token = "k3J9x/Q2m+Z7pL0aV5tB8w==";
    public const string Session = "9f86d081884c7d659a2feaa0c55ad015";

    private DateTimeOffset _now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    public JsonArray Entries { get; } = [];

    public string[]? Typed { get; init; }

    public string Text => JsonSerializer.Serialize(
        new { log = new { entries = Entries, _typed = Typed?.Select(value => new { name = "text", value }) } });

    /// <summary>Gets the test, followed by the console's lines, or else the problem.</summary>
    public string Test => Convert(Encoding.UTF8.GetBytes(Text));

    public static string Convert(byte[] file)
    {
        Assert.True(RecordedTest.ReadPlan(OrcaCommand.Parse(["new"])).TryGet(out var plan, out _));
        if (!RecordedTest.Convert(file, plan, "users.csv").TryGet(out var traced, out var problems))
        {
            return $"// Refused: {Assert.Single(problems)}";
        }

        var visit = traced.Visit;
        var program = new ProgramWriter(visit.Script).Write();
        return program.Text + string.Join('\n', Summary.Write(visit, program, "load.cs", "data/users.csv").Select(line => $"// {line}"));
    }

    public static Har LoggedIn(string home, string name = "ann", string password = Password) => new Har()
        .Page("GET /login", $"""
            <form method=post><input type=hidden name=csrf value="{Token}">
            <label>Name <input name=u></label><label>Password <input name=pwd type=password></label><button>Log in</button></form>
            """)
        .Page($"POST /login csrf={Uri.EscapeDataString(Token)}&u={name}&pwd={Uri.EscapeDataString(password)}", "",
            "< Location: /home", $"< Set-Cookie: sid={Session}; Path=/")
        .Page("GET /home", home, $"Cookie: sid={Session}");

    public Har Page(string request, string? content, params string[] headers) =>
        Add("document", request, content, ["Accept: text/html,application/xhtml+xml", .. headers]);

    public Har Call(string request, string? content = "{}", params string[] headers) =>
        Add("fetch", request, content, ["Accept: */*", .. headers]);

    public Har Wait(double seconds)
    {
        _now = _now.AddSeconds(seconds);
        return this;
    }

    /// <summary>Adds a request, written as "METHOD address body". A header of the response begins with "&lt; ".</summary>
    public Har Add(string type, string request, string? content, params string[] headers)
    {
        var parts = request.Split(' ', 3);
        var pairs = headers.ToLookup(
            line => line[0] == '<', line => new { name = line.Split(':')[0].Trim('<', ' '), value = line.Split(": ")[1] });
        Entries.Add(JsonSerializer.SerializeToNode(new
        {
            startedDateTime = _now,
            time = 50,
            _resourceType = type,
            request = new
            {
                method = parts[0],
                url = parts[1][0] == '/' ? origin + parts[1] : parts[1],
                headers = pairs[false],
                postData = parts is [_, _, var text] ? new { text, mimeType = TypeOf(text, "application/x-www-form-urlencoded") } : null,
            },
            response = new
            {
                status = content == "" && pairs[true].Any(header => header.name == "Location") ? 302 : 200,
                headers = pairs[true],
                content = new { text = content, mimeType = TypeOf(content, "text/html") },
            },
        }));
        return Wait(0.1);
    }

    private static string TypeOf(string? body, string otherwise) => body is ['{' or '[', ..] ? "application/json" : otherwise;
}
