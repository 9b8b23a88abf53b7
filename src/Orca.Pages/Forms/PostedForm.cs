using System.Text;
using AngleSharp.Dom;
using Orca.Pages.Html;
using Orca.Pages.Values;

namespace Orca.Pages.Forms;

/// <summary>What it takes to recognize a form in the response to it, and to see whether the application has refused it.</summary>
internal sealed class PostedForm
{
    // A name, a tenant, and a password.
    private const int MostLoginTexts = 3;

    // ASP.NET Core with Blazor, Bootstrap, Django, and Rails.
    public static readonly string[] Classes =
    [
        "input-validation-error", "field-validation-error", "validation-summary-errors", "validation-message",
        "is-invalid", "has-error", "errorlist", "errornote", "field_with_errors",
    ];

    private static readonly string MarkSelector = $"[aria-invalid=true i], .{string.Join(", .", Classes)}";
    private static readonly byte[][] MarkTexts = [.. Classes.Append("aria-invalid").Select(Encoding.ASCII.GetBytes)];

    private readonly PageSource _page;
    private readonly HashSet<string> _fields;
    private readonly string? _action;
    private readonly string? _password;

    public PostedForm(PageTree tree, IElement form, FormInput input)
    {
        var fields = tree.ControlsOf(form).FindAll(control => control.IsField);
        (_page, _fields, _action) = (tree.Source, [.. fields.Select(field => field.Name)], ActionOf(tree, form));
        if (fields.FindAll(field => field.Type == "password" && input.IsFilled(field)) is [var password]
            && password["autocomplete"] != "new-password"
            && fields.Count(field => input.IsFilled(field) && !field.IsCheckable) <= MostLoginTexts)
        {
            _password = password.Name;
        }
    }

    public string Name => $"The {(_password is null ? "form" : "log-in")} on {_page.Address.AbsolutePath}";

    /// <summary>Says that the form was refused, and names a field whose unique suffix can be the reason.</summary>
    public string Describe(string refusal, List<Entry>? sent)
    {
        var changed = sent?.Find(entry => entry.Type is "text" or "textarea" && UniqueSuffix.Pattern().IsMatch(entry.Value));
        var hint = changed is null || _password is not null ? "" : $" The test sent {changed.Name} with a suffix from user.Unique.";
        return $"{Name} was refused: {Quotes.Of(refusal.TrimEnd('.'), 200)}.{hint}";
    }

    /// <summary>Returns the message with which a page refuses this form, or null.</summary>
    /// <param name="answer">The page after the form.</param>
    /// <param name="isRetry">Whether the form was on a page that had refused it, so that the same errors count again.</param>
    /// <param name="part">The response, if a script has put it into the page. The rest of that page says nothing new.</param>
    public string? FindRefusal(PageSource answer, bool isRetry, PageSource? part = null)
    {
        var mayAskAgain = _password is not null && (part ?? answer).Outline.HasPassword;
        if (!answer.Outline.HasForm || !(mayAskAgain || MayHaveMarks(part ?? answer)))
        {
            return null;
        }

        var tree = answer.Tree;
        var (forms, marks) = FindIn(tree);
        if (marks.Count > 0 && !isRetry)
        {
            marks = [.. marks.ExceptBy(FindIn(_page.Tree).Marks.Select(KeyOf), KeyOf)];
        }

        var asksAgain = mayAskAgain && tree.Controls.Exists(control => control is { Type: "password", Form: { } form }
            && control.Name == _password && forms.Contains(form) && ActionOf(tree, form) == _action);
        return marks.Count > 0 || asksAgain ? MessageOf(tree, marks) : null;
    }

    // Each mark has one of two words, which are faster to search for.
    private static bool MayHaveMarks(PageSource page) =>
        (page.Contains("valid"u8) || page.Contains("error"u8)) && Array.Exists(MarkTexts, text => page.Contains(text));

    private static string? ActionOf(PageTree tree, IElement form)
    {
        var address = form.GetAttribute("action") is { Length: > 0 } action ? tree.Source.Resolve(action) : tree.Source.Address;
        return address?.AbsolutePath.Split(';')[0].TrimEnd('/').ToUpperInvariant();
    }

    private static string KeyOf(IElement mark) => mark.GetAttribute("name") ?? ShownText.Of(mark);

    private static bool IsAroundField(IElement mark) =>
        mark.Matches("input, select, textarea, label") || mark.QuerySelector("input, select, textarea, label") is not null;

    /// <summary>Finds this form on a page, and the errors that are marked in it or outside all forms.</summary>
    private (HashSet<IElement> Forms, List<IElement> Marks) FindIn(PageTree tree)
    {
        var names = tree.Controls.Where(control => control.IsField).ToLookup(control => control.Form, control => control.Name);
        var forms = tree.Forms.Where(form => _fields.Count == 0
            ? !names[form].Any() && ActionOf(tree, form) == _action
            : names[form].Distinct().Count(_fields.Contains) * 2 > _fields.Count).ToHashSet();
        var marks = from mark in tree.Document.QuerySelectorAll(MarkSelector)
                    where forms.Count > 0 && (mark.Closest("form") is not { } form || forms.Contains(form))
                    where ShownText.IsShown(mark) && (IsAroundField(mark) || ShownText.Of(mark).Length > 0)
                    select mark;
        return (forms, [.. marks.Take(100)]);
    }

    private string MessageOf(PageTree tree, List<IElement> marks)
    {
        var lines = marks.SelectMany(mark => IsAroundField(mark) ? FeedbackOf(mark) : ShownText.Lines(mark)).Distinct().ToList();
        if (lines.Count == 0)
        {
            var alerts = tree.Document.QuerySelectorAll("[role=alert], [class*=error], [id*=error], [class*=danger]").Take(100)
                .Where(ShownText.IsShown).SelectMany(ShownText.Lines).ToHashSet();
            lines = [.. ShownText.Lines(tree.Document).Except(ShownText.Lines(_page.Tree.Document))];
            lines = lines.Exists(alerts.Contains) ? lines.FindAll(alerts.Contains) : lines;
        }

        if (lines.Count > 0)
        {
            return string.Join(' ', lines.Take(5));
        }

        return marks.Count > 0 ? $"(no message; marked as invalid: {KeyOf(marks[0])})" : "(no message; it asks for the password again)";
    }

    // Bootstrap's message is always in the page, and its style sheet shows it after an invalid field.
    private static IEnumerable<string> FeedbackOf(IElement mark) =>
        mark.ParentElement?.QuerySelector(".is-invalid ~ .invalid-feedback") is { } feedback ? ShownText.Lines(feedback) : [];
}
