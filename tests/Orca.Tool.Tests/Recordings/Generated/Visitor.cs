using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>Sends what a person's browser would send to a generated application, and keeps that as a HAR file.</summary>
internal sealed partial class Visitor(AppDesign design, GeneratedApp app) : IDisposable
{
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });
    private readonly Vocabulary _words = design.Words;
    private readonly List<object> _entries = [];
    private readonly List<object> _typed = [];
    private readonly Dictionary<string, string> _session = [];
    private readonly Dictionary<string, string> _ofScripts = [];
    private string _token = "";

    public void Dispose() => _client.Dispose();

    public async Task<string> RecordAsync()
    {
        await LogInAsync();
        await (design.Style == Style.Pages ? UsePagesAsync() : UseCallsAsync());
        return JsonSerializer.Serialize(new { log = new { entries = _entries, _typed = design.KnowsTyping ? _typed : null } });
    }

    private async Task LogInAsync()
    {
        await SendAsync(isPage: true, "/");
        var account = new JsonObject
        {
            [design.NameField] = Type(AppStore.Recorded),
            [design.PasswordField] = Type(AppStore.PasswordOf(AppStore.Recorded), "password"),
        };
        if (design.Login == Login.Form)
        {
            _token = _ofScripts["X-CSRF-Token"] = Token().Match(await SendAsync(isPage: true, $"/{_words.Login}", account)).Value;
            return;
        }

        var reply = await CallAsync(_words.Login, account);
        if (design.Login == Login.JsonWithToken)
        {
            _ofScripts["Authorization"] = $"Bearer {Token().Match(reply).Value}";
        }
    }

    private async Task UsePagesAsync()
    {
        if (!design.UsesOldList)
        {
            await SendAsync(isPage: true, $"/{_words.Lists}", new() { ["csrf"] = _token, [_words.Title] = Type(_words.TypedList) });
        }

        if (design.UsesOldList || design.NewId != IdPlace.Location)
        {
            await SendAsync(isPage: true, design.AddressOfList(ChosenList().Id));
        }

        await SendAsync(isPage: true, design.AddressForItems(ChosenList().Id), NewItem(new() { ["csrf"] = _token }));
    }

    private async Task UseCallsAsync()
    {
        await CallAsync("me");
        await CallAsync(_words.Categories);
        await CallAsync(_words.Lists);
        if (!design.UsesOldList)
        {
            await CallAsync(_words.Lists, new() { [_words.Title] = Type(_words.TypedList) });
            for (var poll = 0; poll < design.Polls; poll++)
            {
                await CallAsync($"{_words.Jobs}/{AppCalls.IdOfJob(0)}");
            }

            if (design.LooksAtResult || AppCalls.HidesIds(design))
            {
                await CallAsync(_words.Lists);
            }
        }

        if (design.Searches)
        {
            await CallAsync(_words.Find, new() { ["q"] = Type("gamma") });
        }

        await SendAsync(isPage: false, design.AddressForItems(ChosenList().Id), NewItem([]));
        if (design.LooksAtResult || (design.Votes > 0 && AppCalls.HidesIds(design)))
        {
            await SendAsync(isPage: false, design.AddressOfList(ChosenList().Id));
        }

        for (var vote = 0; vote < design.Votes; vote++)
        {
            await CallAsync($"{_words.Items}/{app.Store.Items[^1].Id}/{_words.Votes}", new() { ["n"] = 1 });
        }
    }

    // The responses so far have shown it, each in the way of this design.
    private Row ChosenList() => app.Store.Lists.FindLast(list => list.Owner == AppStore.Recorded)!;

    private JsonObject NewItem(JsonObject fields)
    {
        fields[_words.Title] = Type(_words.TypedItem);
        if (design.Parent is ParentPlace.Field or ParentPlace.FieldWithId)
        {
            fields[design.ParentField] = AppCalls.Write(ChosenList().Id);
        }

        if (design.HasAddress)
        {
            fields[design.AddressField] = AppCalls.Write(app.Store.AddressOf(AppStore.Recorded).Id);
        }

        if (design.Category is { } category)
        {
            fields[design.CategoryField] = category;
        }

        return fields;
    }

    private string Type(string value, string name = "text")
    {
        _typed.Add(new { name, value });
        return value;
    }

    private Task<string> CallAsync(string path, JsonObject? fields = null) => SendAsync(isPage: false, design.Root + path, fields);

    private async Task<string> SendAsync(bool isPage, string address, JsonObject? fields = null)
    {
        var ct = TestContext.Current.CancellationToken;
        using var request = new HttpRequestMessage(fields is null ? HttpMethod.Get : HttpMethod.Post, app.Url + address);
        var headers = _session.Concat(isPage ? [] : _ofScripts).ToDictionary();
        headers["Accept"] = isPage ? "text/html,application/xhtml+xml" : "*/*";
        foreach (var (name, value) in headers)
        {
            request.Headers.Add(name, value);
        }

        var body = fields is null ? null : Encode(fields, asJson: !isPage && design.Style == Style.Json);
        if (body is not null)
        {
            (request.Content, headers["Content-Type"]) = (new StringContent(body.Text, Encoding.UTF8, body.MimeType), body.MimeType);
        }

        using var response = await _client.SendAsync(request, ct);
        var text = await response.Content.ReadAsStringAsync(ct);
        Keep(isPage, request, headers, body, response, text);
        if (response.Headers.TryGetValues("Set-Cookie", out var cookies))
        {
            _session["Cookie"] = cookies.Single().Split(';')[0];
        }

        return (int)response.StatusCode == 302 ? await SendAsync(isPage, $"{response.Headers.Location}") : text;
    }

    private static Body Encode(JsonObject fields, bool asJson) => asJson
        ? new("application/json", fields.ToJsonString())
        : new(
            "application/x-www-form-urlencoded",
            string.Join('&', fields.Select(field => $"{field.Key}={Uri.EscapeDataString($"{field.Value}")}")));

    // The requests follow each other closely, so that the test has no pauses.
    private void Keep(
        bool isPage, HttpRequestMessage request, Dictionary<string, string> headers, Body? body,
            HttpResponseMessage response, string text) =>
        _entries.Add(new
        {
            startedDateTime = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000).AddMilliseconds(20 * _entries.Count),
            time = 10,
            _resourceType = isPage ? "document" : "fetch",
            request = new
            {
                method = request.Method.Method,
                url = request.RequestUri,
                headers = headers.Select(header => new { name = header.Key, value = header.Value }),
                postData = body is null ? null : new { mimeType = body.MimeType, text = body.Text },
            },
            response = new
            {
                status = (int)response.StatusCode,
                headers = response.Headers.Concat(response.Content.Headers)
                    .Select(header => new { name = header.Key, value = string.Join(", ", header.Value) }).ToList(),
                content = new { text },
            },
        });

    [GeneratedRegex("[0-9a-f]{32}")]
    private static partial Regex Token();

    private sealed record Body(string MimeType, string Text);
}
