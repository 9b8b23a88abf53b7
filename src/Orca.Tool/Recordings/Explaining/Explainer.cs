using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>The third stage: works out what the person did. That is who logged in, what was typed, and what was clicked.</summary>
internal static partial class Explainer
{
    public static Journey Explain(Visit visit, List<Field>? typed, IReadOnlyDictionary<string, TextForm> forms)
    {
        var account = RecordedAccount.Find(visit.Steps, typed ?? []);
        var steps = visit.Steps.Except(account?.Mistakes ?? []).ToList();
        var found = StoredText.Find(steps, typed, account);
        var all = found.ConvertAll(text => text with { Form = forms.GetValueOrDefault(text.Text, text.Form) });
        var texts = all.FindAll(text => text.Form != TextForm.AsTyped);
        Dictionary<VisitStep, PageAction> actions = [];
        VisitStep? shown = null;
        foreach (var (index, step) in visit.Steps.Index().Where(each => each.Item.IsPage))
        {
            var stored = texts.FindAll(text => visit.Steps.IndexOf(text.Step) < index);
            if (step.Action is { } inCircuit)
            {
                actions[step] = new([], Scope: null, inCircuit.Aim?.Name);
            }
            else if (shown?.Html is { } page && new ActionSearch(page, stored).Find(step.Request) is { } action)
            {
                actions[step] = action;
            }

            shown = step.ShowsPage ? step : shown;
        }

        // A log-in inside a circuit may end with it.
        var startCount = account is null or { Login: { Action: not null, Hops: [_] } }
            ? 0
            : CountStart(steps, account, found.FindAll(text => text.Form != TextForm.AsTyped));
        if (steps[..startCount].FindLast(step => step.ShowsPage) is { } landing && NeedsPage(landing, steps[startCount..]))
        {
            steps.Insert(startCount, new([landing.Response], isPage: true) { Reopens = true, Renders = landing.Renders });
        }

        return new(visit.Target, steps, startCount, account, texts, actions) { Kept = [.. all.Except(texts)] };

        // Each iteration begins on the page after the log-in, if it clicks there, or sends the calls of that page.
        bool NeedsPage(VisitStep landing, List<VisitStep> rest) =>
            (rest.Find(step => step.IsPage) is { } next && actions.ContainsKey(next))
            || (landing == steps[startCount - 1] && !rest[0].IsPage && !landing.Response.Writes);
    }

    /// <summary>Returns how many steps a user takes only once. None, if the visit logs out, or does its work before the log-in.</summary>
    private static int CountStart(List<VisitStep> steps, RecordedAccount account, List<StoredText> texts)
    {
        var login = steps.IndexOf(account.Login);
        var beforeWork = steps.TakeWhile(step => !texts.Exists(text => step != account.Login && text.IsSentBy(step))).ToList();
        var count = 1 + Math.Max(login, beforeWork.FindLastIndex(step => step.Hops.Exists(PassesCode)));
        return count == steps.Count || beforeWork.Count < login || steps[count..].Exists(LogsOut) ? 0 : count;
    }

    private static bool PassesCode(Exchange hop) => hop.Values.ValueOf("grant_type") == "authorization_code"
        || (hop.Values.ValueOf("code") is not "" && hop.Values.ValueOf("state") is not "" && Shapes.IsRandom(hop.Values.ValueOf("code")));

    private static bool LogsOut(VisitStep step) => Logout().IsMatch($"{step.Request.Method} {step.Request.Address.PathAndQuery}")
        || step.Request.Values.Exists(field => field.Value.Length < 60 && !field.Value.Contains('/') && Logout().IsMatch(field.Value));

    [GeneratedRegex(@"(log|sign)[-_ ]?(out|off)(?![a-z])|end_?session|session/end|^DELETE .*(session|token)s?/?$", Shapes.AnyCase)]
    private static partial Regex Logout();
}

/// <summary>A visit as a person would tell it. The first <paramref name="StartCount"/> steps are the log-in, for a user's start.</summary>
internal sealed record Journey(
    Uri Target, List<VisitStep> Steps, int StartCount, RecordedAccount? Account, List<StoredText> Texts,
    Dictionary<VisitStep, PageAction> Actions)
{
    /// <summary>Gets the texts that are sent as they were typed. <see cref="Texts"/> has the unique ones.</summary>
    public List<StoredText> Kept { get; init; } = [];

    public bool IsInStart(VisitStep step) => Steps.IndexOf(step) < StartCount;

    public IEnumerable<VisitStep> LatestBefore(VisitStep step) => Steps.TakeWhile(each => each != step).Reverse();

    /// <summary>Returns whether a text has a stored one in it, as it was typed or as a part of an address.</summary>
    public bool MentionsStored(string text) => Texts.Exists(stored => Shapes.LettersOf(text).HasWord(Shapes.LettersOf(stored.Text)));
}
