using System.Text.RegularExpressions;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>The fourth stage: makes each step an action on a page or a call, with traced values in place of the recorded ones.</summary>
internal sealed partial class ScriptBuilder
{
    private readonly Journey _journey;
    private readonly Origins _origins;
    private readonly CallHeaders _headers;
    private readonly HashSet<Field> _knownCookies;
    private readonly CallBodies _bodies = new();

    private ScriptBuilder(Journey journey, Recording recording)
    {
        (_journey, _origins, _headers) = (journey, new(journey, recording), new(journey, Gaps.LacksCredentials(recording)));
        _knownCookies = [.. recording.Exchanges.SelectMany(exchange => exchange.SetCookies), .. journey.Steps[0].Request.Cookies];
    }

    public static Script Build(Journey journey, Recording recording) => new ScriptBuilder(journey, recording).Build();

    private static bool OnlyOpens(VisitStep step) => step.IsPage && (!step.Request.Writes || step.Reopens);

    private Script Build()
    {
        var proofs = new Proofs(_journey, _origins.Personal);
        List<ScriptStep> steps = [];
        foreach (var step in _journey.Steps)
        {
            var tracer = new Tracer(_journey, step, _origins);
            var headers = _journey.Actions.ContainsKey(step) || OnlyOpens(step) ? [] : _headers.Trace(step, tracer);
            steps.Add(new(step, [.. Prepare(step)], headers, Act(step, tracer), proofs.For(step), tracer.WithoutSource));
        }

        FindRenewals(steps[_journey.StartCount..]);
        var changes = _journey.Steps[_journey.StartCount..].Where(step => step.Request.Writes && step != _journey.Account?.Login);
        return new(_journey, steps,
        [
            .. Sentences.Listing("Uploads", _bodies.Uploads, "Put a file of that name into the folder data."),
            .. Sentences.Listing(
                "No proof", proofs.Unproven.Select(step => $"{step}"),
                "No response shows what it stored. Record a look at the result too."),
            .. Sentences.Listing(
                "No unique text", _journey.Texts is [] ? changes.Select(step => $"{step}") : [],
                "The test can't tell whether an iteration stores something new."),
        ]);
    }

    private IEnumerable<Value> Prepare(VisitStep step)
    {
        if (step.Response.Status >= 400)
        {
            yield return Code.User.Then("Expect", new Code($"{step.Response.Status}"));
        }

        // A script can keep a token in a cookie.
        foreach (var cookie in step.Request.Cookies.Where(_knownCookies.Add).Where(each => _origins.IsPrivate(each.Name, each.Value)))
        {
            if (_origins.Sources.Find(step, new(cookie.Name, cookie.Value, "", IsDistinct: true)) is { JsonPath: not null } token)
            {
                yield return new Code("user.Cookies").Then("Set", cookie.Name, token);
            }
        }
    }

    private Value Act(VisitStep step, Tracer tracer)
    {
        if (_journey.Actions.TryGetValue(step, out var action))
        {
            var filled = action.Fills.Aggregate<Filling, Value>(Code.Page, (page, filling) => Fill(page, filling, step, tracer));
            return action.Click is null
                ? filled.Then("SubmitAsync", Code.Token)
                : _origins.Sources.Within(filled, action.Scope).Then("ClickAsync", Shown(step, action.Click), Code.Token);
        }

        var (request, address) = (step.Request, tracer.TraceAddress());
        if (OnlyOpens(step))
        {
            var hasTab = _journey.LatestBefore(step).Any(each => each.IsPage && _journey.IsInStart(each) == _journey.IsInStart(step));
            return hasTab ? Code.Page.Then("GotoAsync", address, Code.Token) : Code.User.Then("OpenPageAsync", address, Code.Token);
        }

        var call = request.Body is { } body ? _bodies.Add(Code.Call, body, step, tracer) : Code.Call;
        return request.Method == "GET"
            ? call.Then("GetAsync", address, Code.Token)
            : call.Then(step.IsPage ? "OpenAsync" : "SendAsync", request.Method, address, Code.Token);
    }

    // What a page showed before a text was stored can't be that text.
    private Value Shown(VisitStep step, string text) =>
        _journey.Texts.Exists(stored => text.HasWord(stored.Text) && !_journey.LatestBefore(step).Contains(stored.Step))
            ? text
            : _origins.Personal.Find(step, "", text) ?? _origins.Personal.Replace(step, "", text, piece => piece);

    private Value Fill(Value page, Filling filling, VisitStep step, Tracer tracer)
    {
        if (filling.Type == "file")
        {
            return filling.Values.Aggregate(
                page, (filled, file) => _origins.Sources.Within(filled, filling.Scope)
                    .Then("SetInputFile", [filling.Label, .. _bodies.FileOf(file, step)]));
        }

        var values = filling.Values.ConvertAll(field => filling.Type switch
        {
            "switch" => new Code(field.Value == "true" ? "true" : "false"),
            "hidden" => tracer.Trace(field.Name, field.Value),
            "password" => tracer.Trace("password", field.Value),
            _ when _origins.IsPrivate(field.Name, field.Value) => tracer.Trace(field.Name, field.Value),
            _ => _origins.Personal.Find(step, field.Name, field.Value)
                ?? _origins.Personal.Replace(step, field.Name, field.Value, text => text),
        });
        var list = new Code($"[{string.Join(", ", values.Select((_, index) => $"{{{index}}}"))}]", values);
        return _origins.Sources.Within(page, filling.Scope).Then("Fill", filling.Label, values is [var only] ? only : list);
    }

    private void FindRenewals(List<ScriptStep> iteration)
    {
        foreach (var token in iteration.SelectMany(step => step.Values).OfType<Variable>().Distinct())
        {
            if (token is { Source: { } source, JsonPath: { } path } && _journey.IsInStart(source)
                && Shapes.IsToken(path, Read(source, path)!))
            {
                iteration.FindLast(step => IsOfSession(step.Recorded, source) && Read(step.Recorded, path) is not null)?.Renews.Add(token);
            }
        }

        static string? Read(VisitStep step, string path) => LooseJson.Parse(step.Content) is { } json ? JsonPath.Read(json, path) : null;

        static bool IsOfSession(VisitStep step, VisitStep login) => $"{step}" == $"{login}" || Renewal().IsMatch($"{step}");
    }

    [GeneratedRegex("refresh|renew", Shapes.AnyCase)]
    private static partial Regex Renewal();
}
