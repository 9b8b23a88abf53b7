using System.Net;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

/// <summary>Writes a page with all kinds of controls, encodings, and misplaced tags, and what a user does on it.</summary>
internal sealed class FormGenerator(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<Typed> _fills = [];
    private int _ids;

    // With text/plain, Chromium encodes by the form's method even if the button has another. Orca follows the standard there.
    private bool HasPlainText => seed % 2 == 0;

    public FormCase Create()
    {
        var charset = One("utf-8", "utf-8", "utf-8", "windows-1252", "iso-8859-1", "iso-8859-2", "windows-1251", "shift_jis", "utf-16");
        var hasHeader = charset == "utf-16" || Chance(2);
        var meta = One($"<meta charset={charset}>", $"<meta http-equiv=Content-Type content='text/html; charset={charset}'>");
        var policy = One("no-referrer", "same-origin", "origin", "unsafe-url", "strict-origin", "origin-when-cross-origin", "odd");
        var head = One("<!doctype html>", "") + (hasHeader ? Maybe(4, "<meta charset=koi8-r>") : meta)
            + Maybe(4, $"<base href='{One("/base/", "sub/x?y", "OTHER/base/")}'>") + Maybe(4, $"<meta name=referrer content={policy}>");
        var isEnter = Chance(6);
        var inner = Parts(4) + (isEnter ? "<input id=last name=last>" : "") + Button("id=go") + Parts(3);
        var form = One(
            $"{Form("f")}{inner}</form>", $"{Form("f")}{inner}</form>", $"{Form("f")}{inner}", $"<div>{Form("f")}</div>{inner}</form>",
            $"<table>{Form("f")}<tr><td>{inner}</td></tr></form></table>", $"{Form("f")}<div></form>{inner}</div>",
            $"<table><tr>{Form("f")}{inner}</form></tr></table>");
        var html = $"{head}<body>{Parts(1)}{Maybe(3, $"{Form("g")}{Parts(2)}{Button("")}</form>")}{form}{Parts(1)}";
        Typed[] fills = isEnter ? [.. _fills, new("last", [Text()])] : [.. _fills];
        return new(seed, html, charset, hasHeader, fills, isEnter ? null : "go");
    }

    private bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    private string One(params string[] texts) => texts[_random.Next(texts.Length)];

    private string Maybe(int oneIn, string text) => Chance(oneIn) ? text : "";

    private string Some(int most, Func<string> create) =>
        string.Concat(Enumerable.Range(0, _random.Next(1, most + 1)).Select(_ => create()));

    private string Text() => Some(3, () => One(
        "", "a", "Bc", " ", "x y", "é", "€", "Ж", "日本", "😀", "&=", "+%20", "\"", "'",
        "<b>", "\n", "\r\n", "\r", "\t", "~*-._!()", "/?#", "\u00a0"));

    private string Markup() => (Chance(2) ? WebUtility.HtmlEncode(Text()) : Text().Replace("\"", "&quot;").Replace("<", "&lt;"))
        + Maybe(8, One("&eacute;", "&#13;", "&amp", "&copy=", "&#x20AC;"));

    private string Action() => One(
        "", " ", "/save", "save", "../up/./x", "?q=1", "/save?old=1#part", " /sp ace ", "/é?ü=é&amp;b='c'|d", "\\back\\slash", "OTHER/save",
        "/a%2Fb?%7E=%41", $"/redirect/{One("301", "302", "303", "307", "308")}/{One("near", "away")}", "/redirect/307/away");

    private string Method() => One("post", "post", "POST", "post", "get", "put");

    private string Enctype() =>
        One("multipart/form-data", "Multipart/Form-Data", HasPlainText ? "text/plain" : "odd", "application/x-www-form-urlencoded");

    private string Form(string id) => $"<form id={id} novalidate" + (Chance(8) ? "" : $" method={Method()}")
        + (Chance(5) ? "" : $" action=\"{Action()}\"") + Maybe(2, $" enctype={Enctype()}") + Maybe(20, " rel=noreferrer")
        + Maybe(5, $" accept-charset='{One("utf-8", "ISO-8859-1", "odd windows-1251", "utf-16", "odd", "euc-jp,utf-8")}'") + ">";

    private string Name() => Chance(10) ? "" : $" name=\"{One("a", "a", "b", "c[]", "d.e", "_charset_", Markup())}\"";

    private string Common() =>
        Name() + Maybe(12, One(" disabled", " disabled=false")) + Maybe(8, $" form={One("f", "f", "g", "none", "''")}");

    private string Value() => Chance(4) ? "" : $" value=\"{Markup()}\"";

    private string Button(string id)
    {
        var rest = id + Name() + Value() + Maybe(5, $" formaction=\"{Action()}\"") + Maybe(6, " form=f")
            + Maybe(6, $" formenctype={Enctype()}") + Maybe(4, HasPlainText ? "" : $" formmethod={Method()}");
        return One($"<button {rest}>Do</button>", $"<button type=odd {rest}>Do</button>",
            $"<input type=SUBMIT {rest}>", $"<input type=image {rest}>");
    }

    private string Filled(string[] values, bool isFile = false)
    {
        var id = $"id{_ids++}";
        if (Chance(3))
        {
            _fills.Add(new(id, values, isFile));
        }

        return $"id={id}{Common()}";
    }

    private string Option() => Maybe(6, One("<optgroup>", "<optgroup disabled>", "</optgroup>"))
        + $"<option{Maybe(2, Value())}{Maybe(4, " selected")}{Maybe(5, " disabled")}>{Markup()}{Maybe(2, "</option>")}";

    private string Parts(int most) => Some(most + 1, Part);

    private string Part() => _random.Next(18) switch
    {
        0 or 1 => $"<input {Filled([Text()])}{Maybe(2, $" type={One("text", "search", "tel", "url", "password", "odd")}")}{Value()}"
            + $"{Maybe(8, " dirname=dir")}{Maybe(8, " dir=rtl")}>",
        2 => $"<INPUT TYPE={One("Hidden", "hidden", "text readonly")}{Common()}{Value()} />",
        3 => $"<input type=checkbox {Filled([One("true", "false")])}{Value()}{Maybe(2, One(" checked", " checked=false"))}>",
        4 => Some(3, () => $"<input type=radio name=r {Filled(["true"])}{Value()}{Maybe(2, " checked")}>"),
        5 => $"<textarea {Filled([Text()])}>{Maybe(2, "\n")}{Markup()}{Maybe(6, "</form><input name=no>")}</textarea>",
        6 => $"<select{Common()}{One("", "", " multiple", " size=3", " size=1")}>{Some(4, Option)}</select>",
        7 => Chance(2)
            ? $"<select multiple {Filled(["3", "1"])}><option>1<option selected>2<option value=3>three</select>"
            : $"<select {Filled(["2"])}><option selected>1<option>2</select>",
        8 => $"<input type=file {Filled([One("a.csv", "é \"x\".csv", "日本.csv")], isFile: true)}>",
        9 or 10 => $"<input{Common()} type={Special()}>",
        11 => One(Button(""), $"<input type={One("reset", "button")}{Name()} value=x>", $"<output{Name()}>1</output>"),
        12 => $"<fieldset{Maybe(2, " disabled")}><legend>{Part()}</legend>{Part()}<legend>{Part()}</legend></fieldset>",
        13 => Wrap(One("template", "noscript", "datalist", "label", "div hidden", "p", "b", "object", "details")),
        14 => $"<table>{Part()}<tr><td>{Part()}</td>{Part()}</tr></table>",
        15 => One("<!-- <input name=no> -->", "<script>'<input name=no></form>'</script>", "<svg><input name=no /></svg>"),
        16 => One("<p>Some <a href=/x>text</a></p>", "<ul><li>a<li><i>b</i></ul>",
            "<div><span id=f></span></div>", "<table><tr><td>a</table>"),
        _ => One("</div>", "<div>", "</p>", "<p>", "<b>", "</b>", "<li>", "</td>", "</table>", "</body>", "</form>", Form("h")),
    };

    private string Wrap(string tag) => $"<{tag}>{Part()}</{tag.Split(' ')[0]}>";

    private string Special() => One(
        $"number value='{One("1", "-1.50", "1e3", "1,5", " 2", "+3", ".5", "x")}'",
        $"range{Maybe(2, " min=3")}{Maybe(2, " max=10")}{Maybe(2, $" step={One("2", "0.5", "any")}")}"
            + $"{Maybe(2, $" value={One("4", "7.3", "200", "x")}")}",
        $"color value='{One("", "#AABBCC", "#abc", "red", "odd")}'",
        $"date value={One("2024-02-29", "2023-02-29", "1.2.2024")}",
        $"time value={One("09:30", "9:30", "23:59:00", "24:00")}",
        $"month value={One("2024-12", "2024-13")}",
        $"week value={One("2020-W53", "2021-W53")}",
        $"datetime-local value='2024-01-02{One("T03:04", " 03:04:00", "T03:04:05.600", "T03:04:00.000", "")}'",
        $"email{Maybe(2, " multiple")} value=' a@b.example , c@d.example '");
}
