using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Proposes checks of a response's sort, shape, and short words, because many applications refuse with the status 200.</summary>
internal sealed partial class Answers(Journey journey)
{
    private const int MostWords = 2;
    private const int MostLeaves = 100;

    public IEnumerable<Check> OfChange(VisitStep step, bool isProven, bool sendsText)
    {
        var isLogin = step == journey.Account?.Login || journey.IsInStart(step);
        if (LooseJson.Parse(step.Content) is { } json)
        {
            return OfChange(step, json, isProven, sendsText, isLogin);
        }

        var (answer, trust) = (step.Content.Trim(), isProven ? Trust.Likely : Trust.Firm);
        if (answer is [>= '1' and <= '9', ..] && answer.All(char.IsAsciiDigit))
        {
            return [new(CheckKind.Match, @"^[1-9]\d*$") { Trust = trust }];
        }

        if (IsWord(answer.Trim('"')))
        {
            return [new(CheckKind.Content, answer) { Trust = isLogin && answer.Contains(' ') ? Trust.Tentative : trust }];
        }

        if (Token().IsMatch(answer))
        {
            return [new(CheckKind.Match, @"^""?[\w.-]+""?$") { Trust = trust }];
        }

        // After a log-in, a message could greet one user.
        return !isProven && !isLogin && MessageOf(step) is { } message ? [new(CheckKind.Text, message)] : [];
    }

    /// <summary>Checks what holds for any user and any amount of data: a word of success, or else a member of the response.</summary>
    public IEnumerable<Check> OfRead(VisitStep step, bool hasText)
    {
        if (hasText || step.Response.Status >= 400)
        {
            return [];
        }

        if (LooseJson.Parse(step.Content) is not { } json)
        {
            return OfSort(step);
        }

        var leaves = ShallowLeaves(json);
        if (leaves.Find(leaf => IsVerdict(leaf) && Success().IsMatch($"{leaf.Name}={leaf.Value}")) is { } verdict)
        {
            return [new(CheckKind.Json, verdict.Path, verdict.Value)];
        }

        // A flag before the data is a verdict in any language. Later ones, such as "isLast", change as lists grow.
        var first = json.ValueKind == JsonValueKind.Object ? json.EnumerateObject().Select(member => member.Name).FirstOrDefault() : null;
        var flag = leaves.Find(leaf => leaf.Path == first && leaf.Value is "true" or "ok" or "OK");
        Check[] ofFlag = flag is null ? [] : [new(CheckKind.Json, flag.Path, flag.Value) { Trust = Trust.Tentative }];
        return ShapeOf(json) is { } path ? [.. ofFlag, new(CheckKind.Json, path)] : ofFlag;
    }

    /// <summary>Returns what the last response of a poll has in place of the earlier ones: a path, and perhaps its word.</summary>
    public Value[]? EndOfPolling(VisitStep step)
    {
        if (step.Polls is [] || step.IsPage || LooseJson.Parse(step.Content) is not { } json)
        {
            return null;
        }

        var before = step.Polls.SelectMany(poll => LooseJson.Parse(poll.Content ?? "")?.Leaves() ?? []).ToList();
        var fresh = ShallowLeaves(json).FindAll(leaf => !before.Contains(leaf));
        if (fresh.Find(leaf => IsWord(leaf.Value) && before.Exists(old => old.Path == leaf.Path)) is { } word)
        {
            return [word.Path, word.Value];
        }

        if (fresh.Find(leaf => !before.Exists(old => old.Path == leaf.Path)) is { } added)
        {
            return [added.Path];
        }

        return fresh.Find(leaf => leaf.Value is "100") is { } percent ? [percent.Path, percent.Value] : null;
    }

    /// <summary>Returns a part of a path, or a star if it differs for another user or iteration.</summary>
    public string Fold(string segment) =>
        Uri.UnescapeDataString(segment) is var text && (Shapes.MayVary(text) || IsPersonal(text)) ? "*" : segment;

    private List<Check> OfChange(VisitStep step, JsonElement json, bool isProven, bool sendsText, bool isLogin)
    {
        var leaves = ShallowLeaves(json);
        if (leaves.Find(IsVerdict) is { } verdict)
        {
            return [new(CheckKind.Json, verdict.Path, verdict.Value)];
        }

        // Where nothing else shows success, any word that changes in a replay counts as a refusal.
        var key = leaves.Find(leaf => Credentials.IsName(leaf.Name) || Wanted.IsId(leaf.Name));
        var trust = isProven || isLogin || key is not null ? Trust.Tentative : Trust.Firm;
        var words = leaves.Where(leaf => leaf != key && MayTellSuccess(leaf, step, sendsText))
            .Where(leaf => leaf.Value is not "false" || trust == Trust.Firm || !sendsText).Take(MostWords)
            .Select(leaf => new Check(CheckKind.Json, leaf.Path, leaf.Value) { Trust = trust }).ToList();
        if (isProven)
        {
            return words;
        }

        // A search that finds nothing any more has an empty list.
        if (sendsText && key is null && json.Leaves().Find(leaf => leaf.Path.Contains('[')) is { } item)
        {
            return [.. words, new(CheckKind.Json, Index().Replace(item.Path, "[*]"))];
        }

        return words.Exists(word => word.Trust == Trust.Firm) ? words : [.. words, .. OfMember(step, json, key)];
    }

    // An echo tells nothing. But where no text is stored, a switch that comes back shows that it was set.
    private bool MayTellSuccess(JsonLeaf leaf, VisitStep step, bool sendsText)
    {
        var isEcho = leaf.Value is "true" or "false"
            ? sendsText && step.Request.Values.Contains(new(leaf.Name, leaf.Value))
            : step.Request.Values.Exists(field => field.Value == leaf.Value);
        return !isEcho && IsWord(leaf.Value) && !Credentials.IsName(leaf.Name);
    }

    private Check[] OfMember(VisitStep step, JsonElement json, JsonLeaf? key)
    {
        var member = key ?? ShallowLeaves(json).MinBy(leaf => step.Request.Values.Exists(field => field.Value == leaf.Value));
        return (member?.Path ?? ShapeOf(json)) is { } path ? [new(CheckKind.Json, path)] : [];
    }

    /// <summary>Tells a page or a fragment from an empty response or a notice of maintenance.</summary>
    private IEnumerable<Check> OfSort(VisitStep step)
    {
        var next = journey.Steps.SkipWhile(each => each != step).Skip(1).FirstOrDefault(each => each.IsPage);
        if (step.Content is "" || step.Reopens || (step.IsPage && next is not null && journey.Actions.ContainsKey(next)))
        {
            return [];
        }

        var heading = step.Html?.Tree.Document.QuerySelectorAll("h1, h2, th").Where(ShownText.IsShown).Select(ShownText.Of)
            .FirstOrDefault(IsWord);
        if (heading is not null && !step.Response.Address.PathAndQuery.Split('/', '=').Any(Shapes.MayVary))
        {
            return [new(CheckKind.Text, heading) { Trust = Trust.Tentative }];
        }

        return step.IsPage ? [] : [new(CheckKind.Status, step.Response.Status) { Trust = Trust.Tentative }];
    }

    /// <summary>Returns the path of the response's data: its first list or object, or else its first value.</summary>
    private string? ShapeOf(JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Array)
        {
            return JsonPath.AnyList;
        }

        var members = json.EnumerateObject()
            .Where(member => member.Value.ValueKind != JsonValueKind.Null)
            .Where(member => Fold(member.Name) == member.Name && !member.Name.Contains('\''))
            .OrderBy(member => member.Value.ValueKind != JsonValueKind.Array).ToList();
        if (members is not [var first, ..])
        {
            return null;
        }

        // GraphQL answers with "data" also if the query in it has failed.
        var path = JsonPath.Write([first.Name]);
        if (first is { Name: "data", Value.ValueKind: JsonValueKind.Object } && ShapeOf(first.Value) is [not '[', ..] inner)
        {
            return $"{path}.{inner}";
        }

        return first.Value.ValueKind == JsonValueKind.Array ? path + JsonPath.AnyList : path;
    }

    /// <summary>Returns a message such as "Saved" that the page before didn't show.</summary>
    private string? MessageOf(VisitStep step)
    {
        if (step.Html is not { } page)
        {
            return null;
        }

        var before = journey.LatestBefore(step).FirstOrDefault(each => each.ShowsPage)?.Html;
        var known = before is null ? "" : ShownText.Of(before.Tree.Document);
        var marked = page.Tree.Document.QuerySelectorAll("[role=status], [role=alert], [class*=success]:not(a, button)")
            .Where(ShownText.IsShown).SelectMany(ShownText.Lines);
        var alone = ShownText.Lines(page.Tree.Document).Take(2).ToList() is [var only] ? only : "";
        return marked.Append(alone).FirstOrDefault(line => line.Length is > 3 and < 100 && !known.Contains(line) && Fold(line) == line);
    }

    private List<JsonLeaf> ShallowLeaves(JsonElement json) =>
    [
        .. json.Leaves().Where(leaf => !leaf.Path.Contains('[') && Fold(leaf.Path) == leaf.Path).Take(MostLeaves)
            .OrderBy(leaf => leaf.Path.Count('.')),
    ];

    private bool IsVerdict(JsonLeaf leaf) => leaf.Path.Count('.') <= 2 && leaf.Path.Split('.').TakeLast(2).Any(Verdict().IsMatch)
        && (Verdict().IsMatch(leaf.Name) || leaf.Name is "type") && Word().IsMatch(leaf.Value) && !IsPersonal(leaf.Value);

    private bool IsWord(string text) => Words().IsMatch(text) && !Shapes.IsRandom(text) && !IsPersonal(text);

    private bool IsPersonal(string text) => journey.MentionsStored(text)
        || (journey.Account is { } account && text.ToUpperInvariant().HasWord(account.Name.Value.Split('@')[0].ToUpperInvariant()));

    // These two only say which words to trust without a replay.
    [GeneratedRegex(
        "^(ok|(is_?)?success(ful)?|succeeded|status|result|(has|is)?_?error|code|(is_?)?(valid|authenticated))$", Shapes.AnyCase)]
    private static partial Regex Verdict();

    [GeneratedRegex("=(ok|success)$|(?<!error)=true$|error=false$|^code=(0|200)$", Shapes.AnyCase)]
    private static partial Regex Success();

    [GeneratedRegex("^([A-Za-z][a-z]{1,11}|OK|SUCCESS|0|200)$")]
    private static partial Regex Word();

    [GeneratedRegex(@"^\p{L}[\p{L} _-]{1,38}[.!]?$")]
    private static partial Regex Words();

    [GeneratedRegex(@"^""?[\w.-]+""?$")]
    private static partial Regex Token();

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();
}
