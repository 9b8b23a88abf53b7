using System.Net;
using System.Text.RegularExpressions;
using System.Web;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>A text that the person may have typed for the application to keep, and the form in which each iteration sends it.</summary>
internal sealed partial record StoredText(VisitStep Step, string Field, string Text)
{
    /// <summary>The field of a text that only a path has.</summary>
    public const string InPath = "the name";

    private const int Nearby = 20;
    private const int LongestGuess = 60;
    private const int FewestLetters = 5;
    private const int MostAlike = 10;

    public TextForm Form { get; init; }

    /// <summary>Gets the text as addresses usually have it.</summary>
    public string Slug => Text.ToLowerInvariant().Replace(' ', '-');

    /// <summary>Gets an example of the random ending.</summary>
    public string Ending => Form switch
    {
        TextForm.Suffixed => "12abcdefghijklmn",
        TextForm.Letters => "abcdefgh"[..Math.Clamp(MaxLength - Text.Length, FewestLetters, 8)],
        _ => string.Concat(Text[Start.Length..].Select(c => char.IsLetter(c) && !char.IsAscii(c) ? (char.IsUpper(c) ? 'A' : 'a') : c)),
    };

    /// <summary>Gets the part that stays as it was typed.</summary>
    public string Start => Text[..Math.Clamp(Form < TextForm.Alike ? MaxLength - Ending.Length : Text.Length - MostAlike, 0, Text.Length)];

    /// <summary>Gets the forms that keep the rules which the field states, the most unique first.</summary>
    public IEnumerable<TextForm> Forms => Enum.GetValues<TextForm>().Where(form => (this with { Form = form }).KeepsRules());

    private int MaxLength { get; init; } = int.MaxValue;

    private string? Pattern { get; init; }

    public static List<StoredText> Find(List<VisitStep> steps, List<Field>? typed, RecordedAccount? account)
    {
        List<StoredText> found = [];
        var typedLines = typed?.Where(text => text.Name is "text" or "textarea" or "editor").SelectMany(text => LinesOf(text.Value))
            .Distinct().OrderByDescending(line => line.Length).ToList();
        foreach (var (index, step) in steps.Index().Where(each => each.Item.Request.Writes && each.Item != account?.Login))
        {
            List<StoredText> doubtful = [];
            foreach (var field in step.Request.Values.Concat(NameInPath(step, typedLines)).Where(field => MayBeStored(field, account)))
            {
                var controls = ControlsOf(field, step, steps[..index]);
                var lines = LinesOf(field.Value).Where(line => !found.Exists(known => known.Text == line));
                var texts = TextsIn(field, lines, controls, typedLines, steps[..index]);
                if (texts.FirstOrDefault(text => !found.Exists(known => known.Text == text)) is { } text)
                {
                    var control = controls.Find(each => each.IsField);
                    var stored = new StoredText(step, field.Name, text).WithRulesOf(control);
                    var isTyped = control is not null || typedLines is not null
                        || (IsProse(field.Name, text) && stored.IsKept(steps[index..]));
                    (isTyped && !stored.IsSearched() ? found : doubtful).Add(stored);
                }
            }

            found.AddRange(Settle(doubtful, found.Exists(text => text.Step == step && text.Form != TextForm.AsTyped), steps[index..]));
        }

        var names = found.Where(text => text.Form != TextForm.AsTyped).Select(text => NameOfNewPage(steps, text)).OfType<StoredText>();
        return [.. found.Concat(names).DistinctBy(text => text.Text)];
    }

    public bool IsSentBy(VisitStep step) => step.Request.Writes
        && (step == Step || step.Request.Values.Exists(
            field => !FixedName().IsMatch(field.Name) && (field.Value.HasWord(Text) || field.Value.HasWord(WebUtility.HtmlEncode(Text)))));

    private static List<Control> ControlsOf(Field field, VisitStep step, List<VisitStep> earlier) => step.Request.Body?.Form is null
        ? []
        : step.ControlsOf(field.Name, earlier.FindLast(each => each.ShowsPage)?.Html?.FormTree.Controls ?? []);

    /// <summary>Returns the lines of a field that a person can have typed: by its control, by notes of typing, or as new ones.</summary>
    private static IEnumerable<string> TextsIn(
        Field field, IEnumerable<string> lines, List<Control> controls, List<string>? typed, List<VisitStep> earlier)
    {
        if (controls.Find(each => each.IsField) is { } control)
        {
            return TakesAnyText(control) ? lines.Except(LinesOf(control.Value + control.Element.TextContent)) : [];
        }

        if (controls.Exists(hidden => hidden.Value == field.Value))
        {
            return [];
        }

        if (typed is null)
        {
            return lines.Where(line => IsNew(field.Name, line, earlier));
        }

        return field.Name == InPath
            ? lines
            : lines.SelectMany(line => typed.FindAll(text => line == text || (text.Length >= 4 && line.HasWord(text))));
    }

    /// <summary>Leaves doubtful texts as they were typed, but for one if the change has no unique text.</summary>
    private static IEnumerable<StoredText> Settle(List<StoredText> doubtful, bool hasUnique, List<VisitStep> fromItsStep)
    {
        var spare = doubtful.Find(text => !hasUnique && char.IsUpper(text.Text[0]) && !text.IsSearched() && text.IsKept(fromItsStep));
        return doubtful.Where(text => text.Text.Length <= LongestGuess && !text.Text.Contains('{'))
            .Select(text => text == spare ? text : text with { Form = TextForm.AsTyped });
    }

    /// <summary>Finds a text that was searched for, and then named an empty page to edit. That is how a wiki gets a new page.</summary>
    private static StoredText? NameOfNewPage(List<VisitStep> steps, StoredText content)
    {
        var pages = steps.TakeWhile(step => step != content.Step).Where(step => step.ShowsPage).ToList();
        if (pages is not [.., { Html: { } editor }] || !editor.Address.PathAndQuery.HasWord("edit")
            || !editor.FormTree.Controls.Exists(IsEmptyArea))
        {
            return null;
        }

        var address = Shapes.LettersOf(HttpUtility.UrlDecode(editor.Address.PathAndQuery));
        var searches = from step in pages
                       from field in step.Request.Query
                       where field.Name is "q" or "query" or "search" && address.HasWord(Shapes.LettersOf(field.Value))
                       select new StoredText(step, "pageName", field.Value);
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
        && field.Value != account?.Name.Value && field.Value != account?.Password.Value && !Credentials.IsName(field.Name);

    private StoredText WithRulesOf(Control? control)
    {
        var length = control?["maxlength"] ?? control?["data-val-length-max"] ?? control?["data-val-maxlength-max"];
        var ruled = this with
        {
            MaxLength = int.TryParse(length, out var most) && most > 0 ? most : int.MaxValue,
            Pattern = control?["pattern"] ?? control?["data-val-regex-pattern"],
        };
        return ruled with { Form = ruled.Forms.First() };
    }

    private bool KeepsRules()
    {
        if (Form == TextForm.AsTyped)
        {
            return true;
        }

        var example = Start + string.Concat(Ending.Select(c => char.IsAsciiLetter(c) ? (char.IsUpper(c) ? 'Z' : 'z') : c));
        try
        {
            return (Form == TextForm.Alike ? Ending.Count(char.IsAsciiLetterOrDigit) >= 3 : Start is not "")
                && (Pattern is null || Regex.IsMatch(example, $"^(?:{Pattern})$", RegexOptions.None, TimeSpan.FromSeconds(1)));
        }
        catch (Exception e) when (e is ArgumentException or RegexMatchTimeoutException)
        {
            // It is a pattern that only JavaScript reads.
            return true;
        }
    }

    /// <summary>Returns whether it seems to name what exists: by its field, or because the response lists longer texts with it.</summary>
    private bool IsSearched()
    {
        var words = Shapes.WordsOf(Field).TakeLast(2).Append(Step.Request.Route.Split('/')[^1] is "find" or "search" ? "search" : "");
        var leaves = Step.Response.Status == 200 ? LooseJson.Parse(Step.Content)?.Leaves() ?? [] : [];
        var hits = leaves.FindAll(leaf => leaf.Value.Contains(Text, StringComparison.OrdinalIgnoreCase));
        return words.Any(FixedName().IsMatch) || (hits is not [] && hits.TrueForAll(hit => hit.Path.Contains('[') && hit.Value != Text));
    }

    private bool IsKept(List<VisitStep> fromItsStep) =>
        Step.Response.Status == 201 || fromItsStep.Take(Nearby).Any(step => Escapes.Contains(step.Content, Text));

    private static bool TakesAnyText(Control control) =>
        control.Type is "text" or "textarea" && !control.Has("list") && !control.Has("readonly");

    // Without notes of what was typed, a text counts if it is new, looks like a person's, and is kept.
    private static bool IsNew(string name, string line, List<VisitStep> earlier) =>
        ProseName().IsMatch(name) || !earlier.TakeLast(Nearby).Any(step => step.Content.HasWord(line));

    private static bool IsProse(string name, string line) => line.Contains(' ') || Shapes.WordsOf(name).Exists(ProseName().IsMatch);

    private static IEnumerable<string> LinesOf(string text) => LineEnd().Split(text).Select(line => WebUtility.HtmlDecode(line).Trim())
        .Where(line => line.Count(char.IsLetter) >= 2 && !NoProse().IsMatch(line) && !Shapes.IsRandom(line));

    [GeneratedRegex(@"[\r\n\uFEFF]|<[/!a-z][^<>]*>")]
    private static partial Regex LineEnd();

    // Mail addresses, links, colors, amounts, and dates.
    [GeneratedRegex(@"^\S+@\S+$|^(\w+:/)?/\S*$|^#\w+$|^[\d\W]*\d[\d\W]*\p{L}{1,3}[\d\W]*Z?$"
        + @"|^\p{L}+ \d+, \d{4}$|^\d+\.? \p{L}+ \d{4}$")]
    private static partial Regex NoProse();

    [GeneratedRegex(
        "^(q|query|search|filter|term|keywords?|find|street|address|city|state|country|zip|postcode|code|coupon|phone|iban|date"
        + "|captcha|zone)$")]
    private static partial Regex FixedName();

    [GeneratedRegex("^(title|name|subject|text|body|content|comment|message|description|note|label|summary|caption)$")]
    private static partial Regex ProseName();
}

/// <summary>The forms of a text, from the most unique to the one that an application is most likely to take.</summary>
internal enum TextForm
{
    Suffixed,
    Letters,

    /// <summary>As long as the typed text, with other letters and digits in the same places.</summary>
    Alike,
    AsTyped,
}
