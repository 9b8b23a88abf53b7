using System.Net;
using System.Text.RegularExpressions;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>A text that the person typed for the application to keep. Each iteration sends its start with another suffix.</summary>
internal sealed partial record StoredText(VisitStep Step, string Field, string Text, string Start)
{
    public const int SuffixLength = 16;

    /// <summary>The field of a text that only a path has.</summary>
    public const string InPath = "nameInPath";

    /// <summary>Gets the text as addresses usually have it.</summary>
    public string Slug => Text.ToLowerInvariant().Replace(' ', '-');

    public static List<StoredText> Find(List<VisitStep> steps, List<Field>? typed, RecordedAccount? account)
    {
        List<StoredText> found = [];
        var typedLines = typed?.Where(text => text.Name is "text" or "textarea" or "editor").SelectMany(text => LinesOf(text.Value))
            .Distinct().OrderByDescending(line => line.Length).ToList();
        foreach (var (index, step) in steps.Index().Where(each => each.Item.Request.Writes && each.Item != account?.Login))
        {
            var controls = step.Request.Body?.Form is null
                ? null
                : steps[..index].FindLast(each => each.ShowsPage)?.Html?.FormTree.Controls;
            foreach (var field in step.Request.Values.Concat(NameInPath(step, typedLines)).Where(field => MayBeStored(field, account)))
            {
                var control = controls?.Find(each => each.Name == field.Name && each.IsField);
                var lines = LinesOf(field.Value).Where(line => !found.Exists(known => line == known.Text));
                var texts = (control, typedLines) switch
                {
                    (not null, _) => TakesAnyText(control) ? lines.Except(LinesOf(control.Value + control.Element.TextContent)) : [],
                    (_, null) => lines.Where(line => LooksTyped(field.Name, line, steps, index)),
                    _ when field.Name == InPath => lines,
                    _ => lines.SelectMany(line => typedLines.FindAll(IsIn(line))),
                };
                var text = texts.FirstOrDefault();
                var room = RoomIn(control);
                if (text is not null && room > 0 && !found.Exists(known => known.Text == text))
                {
                    found.Add(new(step, field.Name, text, text[..Math.Min(text.Length, room)]));
                }
            }
        }

        var names = found.Select(text => NameOfNewPage(steps, text)).OfType<StoredText>();
        return [.. found.Concat(names).DistinctBy(text => text.Text)];

        static Predicate<string> IsIn(string line) => text => line == text || (text.Length >= 4 && line.HasWord(text));
    }

    public bool IsSentBy(VisitStep step) => step.Request.Writes
        && (step == Step || step.Request.Values.Exists(
            field => !FixedName().IsMatch(field.Name) && (field.Value.HasWord(Text) || field.Value.HasWord(WebUtility.HtmlEncode(Text)))));

    /// <summary>Finds a text that was searched for, and then named an empty page to edit. That is how a wiki gets a new page.</summary>
    private static StoredText? NameOfNewPage(List<VisitStep> steps, StoredText content)
    {
        var pages = steps.TakeWhile(step => step != content.Step).Where(step => step.ShowsPage).ToList();
        if (pages is not [.., { Html: { } editor }] || !editor.Address.PathAndQuery.HasWord("edit")
            || !editor.FormTree.Controls.Exists(IsEmptyArea))
        {
            return null;
        }

        var address = Shapes.LettersOf(FieldList.Decode(editor.Address.PathAndQuery));
        var searches = from step in pages
                       from field in step.Request.Query
                       where field.Name is "q" or "query" or "search" && address.HasWord(Shapes.LettersOf(field.Value))
                       select new StoredText(step, "pageName", field.Value, field.Value);
        return searches.FirstOrDefault();

        bool IsEmptyArea(Control control) =>
            control.Type == "textarea" && string.IsNullOrWhiteSpace(control.Element.TextContent)
            && steps.Exists(step => step.Request.Values.ValueOf(control.Name).HasWord(content.Text));
    }

    /// <summary>Finds a typed name at the end of a call's path, as in <c>PUT /files/Tea.txt</c>.</summary>
    private static IEnumerable<Field> NameInPath(VisitStep step, List<string>? typed)
    {
        var last = Uri.UnescapeDataString(step.Request.Address.AbsolutePath.TrimEnd('/').Split('/')[^1]);
        var stem = Path.GetFileNameWithoutExtension(last);
        var creates = step is { IsPage: false, Request.Method: "POST" or "PUT" or "MKCOL" };
        return creates && typed?.Exists(text => text == last || text == stem) == true ? [new(InPath, stem)] : [];
    }

    private static bool MayBeStored(Field field, RecordedAccount? account) => !field.IsUpload
        && field.Value != account?.Name.Value && field.Value != account?.Password.Value && !Credentials.IsName(field.Name)
        && !Shapes.WordsOf(field.Name).TakeLast(2).Any(FixedName().IsMatch);

    /// <summary>Returns how many characters a field takes before the suffix.</summary>
    private static int RoomIn(Control? control)
    {
        var length = int.TryParse(control?["maxlength"] ?? control?["data-val-length-max"], out var most) ? most : int.MaxValue;
        return length - Math.Min(length, SuffixLength);
    }

    private static bool TakesAnyText(Control control) =>
        control.Type is "text" or "textarea" && !control.Has("list") && !control.Has("readonly");

    // Without notes of what was typed, a text counts if it looks like a person's, is new, and comes back.
    private static bool LooksTyped(string name, string line, List<VisitStep> steps, int index)
    {
        const int Nearby = 20;
        return (line.Contains(' ') || Shapes.WordsOf(name).Exists(ProseName().IsMatch))
            && !steps[..index].TakeLast(Nearby).Any(step => step.Content.HasWord(line) && !ProseName().IsMatch(name))
            && steps.Skip(index).Take(Nearby).Any(step => Escapes.Contains(step.Content, line));
    }

    private static IEnumerable<string> LinesOf(string text) => LineEnd().Split(text).Select(line => WebUtility.HtmlDecode(line).Trim())
        .Where(line => line.Count(char.IsLetter) >= 2 && !NoProse().IsMatch(line) && !Shapes.IsRandom(line));

    [GeneratedRegex(@"[\r\n\uFEFF]|<[/!a-z][^<>]*>")]
    private static partial Regex LineEnd();

    // Mail addresses, links, colors, amounts, and dates.
    [GeneratedRegex(@"^\S+@\S+$|^(\w+:/)?/\S*$|^#\w+$|^[\d\W]*\d[\d\W]*\p{L}{1,3}[\d\W]*Z?$"
        + @"|^\p{L}+ \d+, \d{4}$|^\d+\.? \p{L}+ \d{4}$")]
    private static partial Regex NoProse();

    [GeneratedRegex(
        "^(q|query|search|filter|term|street|address|city|state|country|zip|postcode|code|coupon|phone|iban|date|captcha|zone)$")]
    private static partial Regex FixedName();

    [GeneratedRegex("^(title|name|subject|text|body|content|comment|message|description|note|label|summary|caption)$")]
    private static partial Regex ProseName();
}
