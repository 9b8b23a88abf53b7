using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Browser;

/// <summary>Makes a HAR file of the events of the DevTools protocol. Not thread-safe.</summary>
internal sealed class HarLog(TimeProvider clock)
{
    private readonly JsonArray _entries = [];
    private readonly Dictionary<string, JsonObject> _waiting = [];
    private readonly Dictionary<string, JsonArray> _circuits = [];
    private readonly List<(string Chain, JsonObject Entry)> _hops = [];
    private readonly List<(string Chain, string Lines)> _cookies = [];
    private readonly OrderedDictionary<string, JsonElement> _typed = [];

    public void Sent(JsonElement paused, bool isOfTab)
    {
        var (request, type) = (paused.Member("request"), paused.Text("resourceType").ToLowerInvariant());
        var entry = Add(request.Text("method"), request.Text("url"), type == "document" && !isOfTab ? "iframe" : type);
        var headers = HeadersOf(request);
        entry["request"]!["headers"] = Write(headers);
        if (request.Member("hasPostData").ValueKind == JsonValueKind.True)
        {
            byte[] body = [.. request.Items("postDataEntries").SelectMany(part => Convert.FromBase64String(part.Text("bytes")))];
            entry["request"]!["postData"] = Content(headers, body);
        }

        _waiting[paused.Text("requestId")] = entry;
        _hops.Add((paused.Text("networkId"), entry));
    }

    public void Answered(JsonElement paused, byte[]? body)
    {
        if (_waiting.Remove(paused.Text("requestId"), out var entry))
        {
            var (response, headers) = (entry["response"]!, paused.Fields("responseHeaders"));
            var time = (clock.GetUtcNow() - (DateTimeOffset)entry["startedDateTime"]!).TotalMilliseconds;
            (entry["time"], entry["timings"]!["wait"]) = (time, time);
            response["status"] = paused.Number("responseStatusCode");
            response["headers"] = Write(headers);
            response["redirectURL"] = headers.ValueOf("Location");
            response["content"] = Content(headers, body);
        }
    }

    /// <summary>Notes the cookies of a response, which arrive in a separate event for each hop of a chain of redirects.</summary>
    public void GotRawHeaders(JsonElement info)
    {
        // A challenge that the browser answers by itself is no hop.
        if (HeadersOf(info) is var headers && headers.ValueOf("WWW-Authenticate") is "")
        {
            _cookies.Add((info.Text("requestId"), headers.ValueOf("Set-Cookie")));
        }
    }

    /// <summary>Notes an authorization that the browser itself has added.</summary>
    public void SentRawHeaders(JsonElement info)
    {
        if (HeadersOf(info).ValueOf("Authorization") is not "" and var value
            && _hops.FindLast(hop => hop.Chain == info.Text("requestId")).Entry?["request"]!["headers"] is JsonArray headers
            && !headers.Any(header => "Authorization".Equals((string?)header!["name"], StringComparison.OrdinalIgnoreCase)))
        {
            headers.Add(new JsonObject { ["name"] = "Authorization", ["value"] = value });
        }
    }

    public void OpenedSocket(JsonElement created)
    {
        var entry = Add("GET", created.Text("url"), "websocket");
        if (SocketFrame.AreKept(created.Text("url")))
        {
            entry["_webSocketMessages"] = _circuits[created.Text("requestId")] = [];
        }
    }

    /// <summary>Notes a frame of a Blazor circuit, as Chrome's export does.</summary>
    public void GotFrame(JsonElement frame, bool isSent) => _circuits.GetValueOrDefault(frame.Text("requestId"))?.Add(new JsonObject
    {
        ["type"] = isSent ? "send" : "receive",
        ["time"] = (clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalSeconds,
        ["opcode"] = frame.Member("response").Number("opcode"),
        ["data"] = frame.Member("response").Text("payloadData"),
    });

    /// <summary>Notes the text of a field, in place of what it had one key earlier.</summary>
    public void Typed(JsonElement field) => _typed[field.Text("id")] = field;

    public byte[] Finish()
    {
        var hops = _hops.ToLookup(hop => hop.Chain, hop => hop.Entry["response"]!["headers"]!.AsArray());
        foreach (var (cookies, headers) in _cookies.GroupBy(each => each.Chain).SelectMany(chain => chain.Zip(hops[chain.Key])))
        {
            foreach (var line in cookies.Lines.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                headers.Add(new JsonObject { ["name"] = "Set-Cookie", ["value"] = line });
            }
        }

        var typed = _typed.Values.Select(field => new { name = field.Text("type"), value = field.Text("text") });
        var creator = new { name = "Orca", version = OrcaVersion.Number };
        return JsonSerializer.SerializeToUtf8Bytes(new { log = new { version = "1.2", creator, entries = _entries, _typed = typed } });
    }

    private static List<Field> HeadersOf(JsonElement message) =>
        [.. message.Member("headers").EnumerateObject().Select(header => new Field(header.Name, $"{header.Value}"))];

    private static JsonNode Write(List<Field> headers) =>
        JsonSerializer.SerializeToNode(headers.Select(header => new { name = header.Name, value = header.Value }))!;

    private static JsonObject Content(List<Field> headers, byte[]? body)
    {
        var content = new JsonObject { ["mimeType"] = headers.ValueOf("Content-Type"), ["size"] = body?.Length ?? 0 };
        if (body is not null && System.Text.Unicode.Utf8.IsValid(body))
        {
            content["text"] = Encoding.UTF8.GetString(body);
        }
        else if (body is not null)
        {
            (content["text"], content["encoding"]) = (Convert.ToBase64String(body), "base64");
        }

        return content;
    }

    private JsonObject Add(string method, string address, string type)
    {
        // The format requires all of these.
        var entry = JsonNode.Parse("""
            {
              "time": 0, "cache": {}, "timings": { "send": 0, "wait": 0, "receive": 0 },
              "request": { "httpVersion": "", "headers": [], "cookies": [], "queryString": [], "headersSize": -1, "bodySize": -1 },
              "response": {
                "status": 0, "statusText": "", "httpVersion": "", "headers": [], "cookies": [], "redirectURL": "",
                "content": { "size": 0, "mimeType": "" }, "headersSize": -1, "bodySize": -1
              }
            }
            """)!.AsObject();
        (entry["startedDateTime"], entry["_resourceType"]) = (clock.GetUtcNow(), type);
        (entry["request"]!["method"], entry["request"]!["url"]) = (method, address);
        _entries.Add(entry);
        return entry;
    }
}
