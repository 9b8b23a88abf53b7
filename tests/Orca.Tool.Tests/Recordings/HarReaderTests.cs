using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.TestKit;
using Orca.Tool.Recordings;

namespace Orca.Tests.Tool.Recordings;

public sealed class HarReaderTests
{
    private static readonly Action<JsonObject>[] Dialects =
    [
        entry => entry.Remove("_resourceType"),
        entry => entry["time"] = null,
        entry => entry["startedDateTime"] = "",
        entry => entry["response"]!["status"] = $"{entry["response"]!["status"]}",
        entry => entry["request"]!["headers"]!.AsArray().Add(new JsonObject { ["name"] = ":authority", ["value"] = "shop.test" }),
        entry =>
        {
            var content = entry["response"]!["content"]!;
            (content["text"], content["encoding"]) = (Convert.ToBase64String(Encoding.UTF8.GetBytes($"{content["text"]}")), "base64");
        },
        entry => ListFields(entry, text => text),
        entry => ListFields(entry, Uri.UnescapeDataString),
    ];

    [Fact]
    public void Fuzz_AnyDialectAndEncoding_GivesTheSameTest()
    {
        var expected = Visit().Test;
        Assert.Contains("""Unique("Grüner")""", expected);
        using var folder = new TempFolder();
        Fuzz.Run(60, random =>
        {
            var har = Visit();
            foreach (var change in Dialects.Where(_ => random.Next(2) == 0))
            {
                har.Entries.ToList().ForEach(entry => change(entry!.AsObject()));
            }

            var encoding = Fuzz.OneOf(random, new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode);
            File.WriteAllText(folder.At("visit.har"), har.Add("", "CONNECT shop.test:443", "").Text, encoding);
            Assert.True(RecordedTest.ReadFile(folder.At("visit.har")).TryGet(out var file, out _));
            Assert.Equal(expected, Har.Convert(file));
        });
    }

    [Theory]
    [InlineData("visit.har", "22FC22", "visit.har isn't UTF-8 text. Save it as UTF-8")]
    [InlineData("visit.har", "EFBBBF22FC22", "visit.har isn't UTF-8 text. Save it as UTF-8")]
    [InlineData("visit.har", "FFFE220000DC2200", "visit.har isn't UTF-8 text. Save it as UTF-8")]
    [InlineData("visit.har", "7B007D00", "visit.har isn't UTF-8 text. Save it as UTF-8")]
    [InlineData("visit.zip", "504B03041400", "visit.zip is an archive. Unpack it.")]
    public async Task New_FileThatIsNoText_NamesItAndWhatToDo(string name, string hex, string expected)
    {
        using var folder = new TempFolder();
        await File.WriteAllBytesAsync(folder.At(name), Convert.FromHexString(hex), TestContext.Current.CancellationToken);

        var ended = await OrcaHere.RunAsync(folder.Path, ["new", "--from", name]);

        Assert.Equal(2, ended.ExitCode);
        Assert.All(expected.Split(". "), sentence => Assert.Contains(sentence, ended.ToString()));
    }

    [Theory]
    [InlineData("<meta charset=shift_jis>", "POST /a q=%93%FA%96%7B", "日本")]
    [InlineData("<meta charset=latin1>", "POST /a q=th%E9", "thé")]
    [InlineData("<meta charset=latin1>", "GET /a?q=th%E9", "thé")]
    [InlineData("<meta charset=odd>", "GET /a?q=th%C3%A9", "thé")]
    [InlineData("", "GET /a?q=th%E9", "/a?q=th%E9")]
    public void Convert_SubmittedForm_IsReadInTheCharsetOfItsPage(string head, string request, string expected)
    {
        var form = $"{head}<form method={request.Split(' ')[0]} action=/a><input name=q><button>Go</button></form>";

        Assert.Contains($"\"{expected}\"", new Har().Page("GET /", form).Page(request, "Hi").Test);
    }

    [Theory]
    [InlineData("latin1", "UTF-8", "K%C3%B6ln")]
    [InlineData("utf-8", "odd latin1", "K%F6ln")]
    public void Convert_FormThatNamesACharset_IsReadInThatOne(string ofPage, string ofForm, string sent)
    {
        var page = $"<meta charset={ofPage}><form action=/other accept-charset=shift_jis></form>"
            + $"<form method=post action=/a accept-charset='{ofForm}'><input name=q><button>Go</button></form>";

        Assert.Contains("\"Köln\"", new Har().Page("GET /", page).Page($"POST /a q={sent}", "Hi").Test);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_DamagedFile_GivesValidCodeOrOneProblem() => Fuzz.Run(300, random =>
    {
        var har = Visit();
        var nodes = Descendants(har.Entries).ToArray();
        foreach (var node in random.GetItems(nodes, 6).Where(node => node.Parent is not null))
        {
            JsonNode? other = Fuzz.OneOf<JsonNode?>(random, null, -1e300, "", true, new JsonArray(), new JsonObject());
            node.ReplaceWith(node is JsonValue && random.Next(4) > 0 ? Fuzz.Mutate(random, $"{node}") : other);
        }

        var test = Har.Convert(Encoding.UTF8.GetBytes(random.Next(5) == 0 ? Fuzz.Mutate(random, har.Text) : har.Text));
        var syntax = CSharpSyntaxTree.ParseText(test.Replace("#:", "//"));
        Assert.DoesNotContain(syntax.GetDiagnostics(), found => found.Severity > DiagnosticSeverity.Info);
    });

    [Fact]
    public void Convert_PageWithoutBody_ReadsTheTokenByItsNameAndSaysSo()
    {
        var har = Visit();
        har.Entries[0]!["response"]!["content"]!["text"] = null;

        Assert.Contains("""var csrf = page.Read("[name='csrf']", "value");""", har.Test);
        Assert.Contains("""("csrf", csrf), ("u", name), ("pwd", password)""", har.Test);
        Assert.Contains("No response body: GET /login.", har.Test);
    }

    [Fact]
    public void Convert_ExportWithoutAuthorization_SendsTheTokenOfTheLoginAndSaysSo()
    {
        var test = new Har().Call("""POST /session {"user":"ann","password":"x"}""", $$"""{"token":"{{Har.Token}}"}""").Call("GET /me")
            .Test;

        Assert.Contains("""Header("Authorization", $"Bearer {token}")""", test);
        Assert.Contains("no cookies and no Authorization", test);
    }

    [Theory]
    [InlineData("application/x-www-form-urlencoded; charset=shift_jis", "a=%93%FA%96%7B", """charset=shift_jis").Form(("a", "日本"))""")]
    [InlineData("application/x-www-form-urlencoded", "a=%E6%97%A5%E6%9C%AC", """Call().Form(("a", "日本"))""")]
    [InlineData("application/x-www-form-urlencoded", "a=%93%FA%96%7B", "Uploads: body1.bin for POST /a.")]
    [InlineData("application/octet-stream", "\u00AC\u00ED", "Uploads: body1.bin for POST /a.")]
    [InlineData("", "{}", """Header("Content-Type", "")""")]
    [InlineData(
        "multipart/form-data",
        "--b\r\nC: d; name=a; filename=blob\r\nContent-Type: a/b\r\n\r\n{}\r\n--b\r\nC: d; name=c\r\n\r\n1\r\n--b--",
        """File("a", "blob", Encoding.UTF8.GetBytes("{}"), "a/b").Multipart(("c", "1"))""")]
    public void Convert_UnusualBody_KeepsItsForm(string type, string body, string expected) => Assert.Contains(
        expected,
        new Har().Page("GET /", "<meta charset=shift_jis>")
            .Call($"POST /a {body}", "{}", $"Content-Type: {type}", $"Content-Length: {body.Length}").Test);

    [Fact]
    public void Convert_PageInBase64_IsReadInTheCharsetOfItsTag()
    {
        var page = Convert.ToBase64String(Encoding.Latin1.GetBytes("<meta charset=latin1><a href=/b>Café</a>"));
        var har = new Har().Page("GET /", page).Page("GET /b", "Hi");
        har.Entries[0]!["response"]!["content"]!["encoding"] = "base64";

        Assert.Contains("""ClickAsync("Café", ct)""", har.Test);
    }

    private static Har Visit() => Har.LoggedIn("<form method=post action=/notes><input name=title><button>Save</button></form>")
        .Add("script", "GET /app.js", "run()")
        .Page("POST /notes title=Gr%C3%BCner", "<li data-note-id=7>Grüner</li><script>start({ nonce: 'a1b2c3d4e5' })</script>")
        .Call("""PUT /api/notes/7?back=%2Fhome {"done":true,"tags":["a",null,1.5]}""", """{"ok":true}""", "X-Nonce: a1b2c3d4e5");

    private static void ListFields(JsonObject entry, Func<string, string> write)
    {
        if (entry["request"]!["postData"] is JsonObject data && $"{data["text"]}" is [not '{', ..] text && data.Remove("text"))
        {
            data["params"] = JsonSerializer.SerializeToNode(
                text.Split('&').Select(pair => pair.Split('=')).Select(pair => new { name = pair[0], value = write(pair[1]) }));
        }
    }

    private static IEnumerable<JsonNode> Descendants(JsonNode? node) => node switch
    {
        null => [],
        JsonObject members => members.SelectMany(member => Descendants(member.Value)).Append(node),
        JsonArray items => items.SelectMany(Descendants).Append(node),
        _ => [node],
    };
}
