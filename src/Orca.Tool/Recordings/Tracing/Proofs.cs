using System.Text.RegularExpressions;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Finds what each response shows of success. It takes the steps in their order.</summary>
internal sealed partial class Proofs(Journey journey, PersonalValues personal)
{
    // The texts that haven't come back yet, each with the step that sent it last.
    private readonly OrderedDictionary<StoredText, VisitStep> _awaited = [];
    private readonly HashSet<VisitStep> _proven = [];

    /// <summary>Gets the steps of whose texts none came back.</summary>
    public IEnumerable<VisitStep> Unproven => _awaited.Values.Except(_proven);

    /// <summary>Returns the checks of a step's response. There are none if a status below 400 is all that it shows.</summary>
    public List<Check> For(VisitStep step)
    {
        List<Check> checks = [];
        var writes = step.Request.Writes && !step.Reopens;

        // An error status that an earlier page had is expected from then on.
        var passesErrors = journey.LatestBefore(step)
            .Any(each => each.Response.Status >= 400 && journey.IsInStart(each) == journey.IsInStart(step));
        if (writes && step.Response.Status < 300 && (step.Response.Status > 200 || passesErrors))
        {
            checks.Add(new(CheckKind.Status, step.Response.Status));
        }

        // The path of the last page proves that the user is still logged in.
        var isLastPage = step == journey.Steps.SkipWhile(each => each != journey.Account?.Login).LastOrDefault(each => each.ShowsPage);
        if (step.Response.RedirectsTo is null && (writes ? step.Hops.Count > 1 || step.ShowsPage : isLastPage))
        {
            checks.Add(new(CheckKind.Path, string.Join('/', step.Response.Address.AbsolutePath.Split('/').Select(Fold))));
        }

        journey.Texts.FindAll(text => writes && !journey.IsInStart(step) && text.IsSentBy(step)).ForEach(text => _awaited[text] = step);
        var ofTexts = CheckTexts(step);
        var ofAnswer = writes ? OfAnswer(step, needsAny: ofTexts is []) : null;
        return ofAnswer is null ? [.. checks, .. ofTexts] : [.. checks, .. ofTexts, ofAnswer];
    }

    private List<Check> CheckTexts(VisitStep step)
    {
        List<Check> checks = [];
        foreach (var (text, sender) in _awaited.ToList())
        {
            if (CheckFor(step, text.Text) is { } kind)
            {
                checks.Add(new(kind, personal.Of(text)));
                _awaited.Remove(text);
                _proven.Add(sender);
            }
        }

        return checks;
    }

    private static CheckKind? CheckFor(VisitStep step, string text)
    {
        if (!step.Content.Contains(Patterns.CoreOf(text)))
        {
            return null;
        }

        if (step.Html is { } page && ShownText.Of(page.Tree.Document).HasWord(ShownText.Collapse(text)))
        {
            return CheckKind.Text;
        }

        // A refused form repeats what was typed.
        var mayBeRefusal = step.Response.Writes && step.Html is { Outline.HasForm: true };
        return !mayBeRefusal && Escapes.Contains(step.Content, text) ? CheckKind.Content : null;
    }

    // Many APIs refuse with the status 200, and say so in the body.
    private Check? OfAnswer(VisitStep step, bool needsAny)
    {
        if (needsAny && MessageOf(step) is { } message)
        {
            return new(CheckKind.Text, message);
        }

        if (LooseJson.Parse(step.Content) is not { } json)
        {
            return Success().IsMatch(step.Content) ? new(CheckKind.Content, step.Content.Trim()) : null;
        }

        var leaves = json.Leaves().Where(leaf => !leaf.Path.Contains('[') && Fold(leaf.Path) == leaf.Path).Take(100)
            .OrderBy(leaf => leaf.Path.Count('.')).ToList();
        var verdict = leaves.Find(leaf => Verdict().IsMatch(leaf.Name) && leaf.Path.Count('.') <= 2 && Word().IsMatch(leaf.Value))
            ?? leaves.Find(leaf => needsAny && leaf.Value is "true" or "false"
                && step.Request.Values.Contains(new(leaf.Name, leaf.Value)));
        if (verdict is not null && !IsPersonal(verdict.Value))
        {
            return new(CheckKind.Json, verdict.Path, verdict.Value);
        }

        var telling = leaves.Find(leaf => Credentials.IsName(leaf.Name) || Wanted.IsId(leaf.Name)) ?? leaves.FirstOrDefault();
        return needsAny && telling is not null ? new(CheckKind.Json, telling.Path) : null;
    }

    /// <summary>Returns a message such as "Saved" that the page before didn't show. After a log-in, it could greet one user.</summary>
    private string? MessageOf(VisitStep step)
    {
        if (step.Html is not { } page || step == journey.Account?.Login || journey.IsInStart(step))
        {
            return null;
        }

        var before = journey.LatestBefore(step).FirstOrDefault(each => each.ShowsPage)?.Html;
        var known = before is null ? "" : ShownText.Of(before.Tree.Document);
        return page.Tree.Document.QuerySelectorAll("[role=status], [role=alert], [class*=success]:not(a, button)").Where(ShownText.IsShown)
            .SelectMany(ShownText.Lines)
            .FirstOrDefault(line => line.Length is > 3 and < 100 && !known.Contains(line) && Fold(line) == line);
    }

    private string Fold(string segment) =>
        Uri.UnescapeDataString(segment) is var text && (Shapes.MayVary(text) || IsPersonal(text)) ? "*" : segment;

    private bool IsPersonal(string text) => journey.MentionsStored(text)
        || (journey.Account is { } account && text.ToUpperInvariant().HasWord(account.Name.Value.Split('@')[0].ToUpperInvariant()));

    [GeneratedRegex(
        "^(ok|(is_?)?success(ful)?|succeeded|status|result|(has|is)?_?error|code|(is_?)?(valid|authenticated))$", Shapes.AnyCase)]
    private static partial Regex Verdict();

    [GeneratedRegex("^([A-Za-z][a-z]{1,11}|OK|SUCCESS|0|200)$")]
    private static partial Regex Word();

    [GeneratedRegex("""^"?(ok|true|success|done|saved)\.?"?\s*$""", Shapes.AnyCase)]
    private static partial Regex Success();
}
