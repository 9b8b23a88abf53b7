using Orca.TestKit;

namespace Orca.Tests;

/// <summary>Writes a page with forms and assets between nested content, with all spellings of tags, and a few misplaced ones.</summary>
internal sealed class PageGenerator(Random random)
{
    private const string Decoy = "<input name=no><img src=no.png></form><a href=no>";
    private const string LongText = "Loose leaves from the first harvest of the year, which are packed by hand";

    private int _ids;

    public string Create() => One("<!doctype html>", "") + Maybe(4, Open("base", "href=/shop/")) + Maybe(4, Element("title", Decoy))
        + Maybe(4, Open("meta", "http-equiv=Refresh content='3; url=/next'")) + Open("body") + Parts(3)
        + Maybe(2, Element("form", Parts(3) + Control() + Parts(2), "method=post id=f")) + Parts(3);

    private string One(params string[] texts) => Fuzz.OneOf(random, texts);

    private string Maybe(int oneIn, string text) => random.Next(oneIn) == 0 ? text : "";

    private string Some(Func<string> create) => string.Concat(Enumerable.Range(0, random.Next(1, 4)).Select(_ => create()));

    private string Spell(string name) => random.Next(8) == 0 ? name.ToUpperInvariant() : name;

    private string Open(string name, string attributes = "") =>
        $"<{Spell(name)}{Maybe(3, One(" ", "\n", "\t ", "/") + Attribute())}{(attributes is "" ? "" : " " + attributes)}{Maybe(8, " ")}>";

    private string Element(string name, string content, string attributes = "") =>
        $"{Open(name, attributes)}{content}</{Spell(name)}{Maybe(8, " ")}>";

    private string Attribute() => One(
        "hidden", "style='display: none'", "hx-post=/save", $"id=i{_ids++}", "class=a", "class=\"a row with a name that is long\"",
        "title='a > b'", $"title=\"{Decoy}\"", "TITLE = 'é &amp; \"'", "title=\"\"", "title=a/b", "a=\"1\"title='2'", "data-a=b'c",
        "title= \"a > b\"", "a=b\" title=\"c>d\"", "a=\"b=\"", $"title=\"it's > 1, {LongText}\"", $"title=\"{LongText} > 1\"");

    private string Text() => One("", "Tea", " 1 < 2 ", "é &euro; >", LongText, "<3", "\n");

    private string Parts(int depth) => depth == 0 ? Text() : Some(() => Part(depth - 1));

    private string Part(int depth) => random.Next(24) switch
    {
        < 7 => Element(One("div", "p", "span", "b", "h1", "h2", "nav", "my-long-custom-element", "dialog", "object"), Parts(depth)),
        7 => Element("a", Parts(depth), "href=/x"),
        8 => Element(One("ul", "ol", "dl"), Some(() => Element(One("li", "li", "dd"), Parts(depth)))),
        9 => Element("table", Some(() => Element("tr", Some(() => Element(One("td", "th"), Parts(depth)))))),
        10 => Element(One("script", "style", "noscript", "iframe", "xmp"), $"{Decoy}</scrip></p>"),
        11 => One($"<!--{Decoy}-->", "<!-->", "<!--a--!>", "<!-- > -- -->", "<?xml a?>", "<!a>", "</ a>", "<br/>", "<hr>"),
        12 => One(Open("img", $"src={random.Next(9)}.png"), Open("link", "rel=stylesheet href=a.css"), Element("script", "", "src=a.js")),
        13 => Element("template", Element("p", "<input name=no><img src=no.png><a href=no></a>")),
        14 => Element("svg", "<path d=a /><g><circle/></g>"),
        15 or 16 => Control(),
        17 => Element("label", Parts(Math.Min(depth, 1)) + Maybe(2, Control()), Maybe(2, One($"for=i{random.Next(_ids + 9)}", "for=c"))),
        18 => Element("fieldset", Element("legend", Text()) + Parts(depth), Maybe(2, "disabled")),
        19 => Maybe(2, One("</div>", "<div>", "</p>", "<p>", "<b>", "</b>", "<li>", "</td>", "<tr>", "</table>", "</form>", "</h1>")),
        _ => Text(),
    };

    private string Control() => One(
        Open("input", $"name=a value={random.Next(9)} id=c"), Open("input", "type=Password name=p"),
        Open("input", "type=radio name=r checked"), Open("input", "name=b " + Maybe(4, One("form=f", "aria-labelledby=i1"))),
        Element("textarea", Text() + Decoy, "name=t"), Element("select", "<option>1<option selected>2", "name=s"),
        Element("button", Text() + Element("b", "Go")));
}
