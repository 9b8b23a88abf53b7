using System.Collections.Immutable;
using System.Globalization;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Does what the C# of a script does, with the same calls to <c>Orca.Pages</c>. It also reads all places of each value.</summary>
internal sealed class ScriptRun(TracedVisit visit, VirtualUser user, Player player, ImmutableHashSet<string> allowed)
{
    private readonly Replay _replay = new(visit);
    private readonly Ownership _ownership = new(visit);
    private readonly ValueRun _values = new(user, player);
    private readonly ILookup<int?, Variable> _readFrom = visit.Script.Values.OfType<Variable>().ToLookup(variable => variable.Source);

    private readonly ILookup<int, Place> _places =
        visit.Choices.SelectMany(choice => choice.Candidates).DistinctBy(place => place.Key).ToLookup(place => place.Read.Step);

    private Position _at = new(0, StepPart.Action);
    private Check? _check;
    private WebPage? _latest;

    /// <summary>Plays the start and one iteration, up to the first failure. Calls that overlap are sent one after the other.</summary>
    public async Task<Replay> RunAsync(CancellationToken ct)
    {
        try
        {
            foreach (var step in visit.Script.Steps)
            {
                (_at, _check) = (new(step.Number, StepPart.Action), null);
                if (_ownership.FindHazard(step, new() { Seen = _replay.Seen.ToImmutableDictionary(), Allowed = allowed }) is { } hazard)
                {
                    _replay.Difference = new(_at, hazard.Message) { Hazard = hazard };
                    break;
                }

                await Task.Delay(TimeSpan.FromSeconds(step.Pause?.Least ?? 0), TimeProvider.System, ct);
                Read(step, _latest = await SendAsync(step, ct));
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is not OutOfMemoryException)
        {
            var status = (int?)(e as HttpRequestException)?.StatusCode;
            _replay.Difference = new(_at, e.Message)
            {
                Status = status,
                Check = _check,
                IsFinal = status is null && e is not (PageException or FormatException or OverflowException or InvalidOperationException),
                IsLoggedOut = status == 401 || e is PageException { IsAtLogin: true } || AsksForPassword(),
            };
        }

        visit.Texts.ForEach(text => _replay.Texts[text.Typed] = _values.Text(text.Value));
        return _replay;
    }

    // A form that creates an account has a password too, but under another address.
    private bool AsksForPassword()
    {
        var before = visit.Journey.Steps.TakeWhile(step => step != visit.Journey.Account?.Login).LastOrDefault(step => step.ShowsPage);
        return _latest is { } page && page.Address.AbsolutePath == before?.Response.Address.AbsolutePath
            && page.ReadAll("input[type=password]").Count > 0;
    }

    private async Task<WebPage> SendAsync(ScriptStep step, CancellationToken ct)
    {
        if (step.Expected is { } status)
        {
            user.Expect(status);
        }

        step.Cookies.ForEach(cookie => user.Cookies.Set(cookie.Name, _values.Text(cookie.Value)));
        var until = step.Awaited is { } awaited ? _values.Text(awaited) : null;
        switch (step)
        {
            case OpenStep { InNewTab: true } open when visit.Script.Answers is { } answers:
                answers.ToList().ForEach(answer => user.Answer(answer.Key, answer.Value));
                var address = _values.Text(open.Address);
                return _values.Page = await (until is null ? user.OpenBlazorAsync(address, ct) : user.OpenBlazorAsync(address, until, ct));
            case OpenStep open when until is not null:
                await _values.Page!.GotoAsync(_values.Text(open.Address), until, ct);
                return _values.Page;
            case OpenStep { InNewTab: true } open:
                return _values.Page = await user.OpenPageAsync(_values.Text(open.Address), ct);
            case OpenStep open:
                await _values.Page!.GotoAsync(_values.Text(open.Address), ct);
                return _values.Page;
            case ClickStep click:
                await ClickAsync(click, _values.Page!, until, ct);
                return _values.Page!;
            default:
                return await CallAsync((CallStep)step, ct);
        }
    }

    private Task ClickAsync(ClickStep click, WebPage page, string? until, CancellationToken ct)
    {
        foreach (var input in click.Inputs)
        {
            var part = _values.Within(page, input.Within);
            _ = input.Values is [SentFile file]
                ? part.SetInputFile(input.Label, file.Name!, _values.Bytes(file.Bytes), file.Type)
                : part.Fill(input.Label, [.. input.Values.Select(_values.Text)]);
        }

        page = _values.Within(click.IsRefused ? page.ExpectRefusal() : page, click.Within);
        return (click.Text is null ? null : _values.Text(click.Text), click.Key) switch
        {
            _ when click.OnlyWaits => page.WaitForTextAsync(until!, ct),
            (null, _) => until is null ? page.SubmitAsync(ct) : page.SubmitAsync(until, ct),
            (var text, null) => until is null ? page.ClickAsync(text, ct) : page.ClickAsync(text, until, ct),
            var (field, key) => until is null ? page.PressAsync(field, key, ct) : page.PressAsync(field, key, until, ct),
        };
    }

    private async Task<WebPage> CallAsync(CallStep step, CancellationToken ct)
    {
        var call = step.Headers.Aggregate(user.Call(), (rest, header) => header.Name == CallStep.Caller
            ? rest.From(_values.Text(header.Value))
            : rest.Header(header.Name, _values.Text(header.Value)));
        call = step.Body is null ? call : WithBody(call, step.Body);
        if (step.Until is { Arguments: var end } until)
        {
            call = call.Poll(_values.Text(end[0]), _values.TextAt(end, 1), until.EverySeconds, until.TimeoutSeconds);
        }

        var address = _values.Text(step.Address);
        try
        {
            return step.OpensPage
                ? _values.Page = await call.OpenAsync(step.Method, address, ct)
                : await call.SendAsync(step.Method, address, ct);
        }
        catch (TimeoutException e) when (step.Until is not null)
        {
            // The application answers, so another guess may lead to the value.
            throw new InvalidOperationException(e.Message, e);
        }
    }

    private WebCall WithBody(WebCall call, CallBody body)
    {
        return body.Kind switch
        {
            BodyKind.Form => Typed(call).Form([.. body.Parts.Select(part => (_values.Text(part.SentName), _values.Text(part.Value)))]),
            BodyKind.Multipart => body.Parts.Aggregate(call, (rest, part) => part.Value is SentFile file
                ? rest.File(_values.Text(part.SentName), file.Name, _values.Bytes(file.Bytes), file.Type)
                : rest.Multipart((_values.Text(part.SentName), _values.Text(part.Value)))),
            BodyKind.Json => Typed(call.Json(_values.Get(body.Parts[0].Value))),
            _ when body.Parts[0].Value is Computed { Function: Function.DataFile } file => call.Body(_values.Bytes(file), body.Type!),
            _ => call.Body(_values.Text(body.Parts[0].Value), body.Type!),
        };

        WebCall Typed(WebCall untyped) => body.Type is null ? untyped : untyped.Header("Content-Type", body.Type);
    }

    private void Read(ScriptStep step, WebPage reply)
    {
        _replay.Contents[step.Number] = reply.Content;
        _at = new(step.Number, StepPart.Checks);

        // The checks that may be wrong come first, because they tell which step was refused.
        foreach (var check in step.Checks.OrderBy(check => check.Trust == Trust.Firm))
        {
            try
            {
                Ensure(_check = check, reply);
            }
            catch (PageException) when (check.Trust != Trust.Firm)
            {
                _replay.Doubts.Add((step.Number, check));
            }
        }

        (_at, _check) = (new(step.Number, StepPart.Values), null);
        foreach (var place in _places[step.Number])
        {
            _replay.Seen[place.Key] = TryRead(place.Read, reply);
        }

        foreach (var variable in _readFrom[step.Number])
        {
            _values.Set(variable, _values.Read((Extraction)variable.Definition!, reply));
        }

        step.Renews.ForEach(token => _values.Set(token, reply.Json(token.JsonPath!)));
    }

    private string? TryRead(Extraction place, WebPage reply)
    {
        try
        {
            return _values.Read(place, reply);
        }
        catch (PageException)
        {
            return null;
        }
    }

    private void Ensure(Check check, WebPage reply)
    {
        var text = _values.TextAt(check.Arguments, 0) ?? "";
        _ = check.Kind switch
        {
            CheckKind.Status => reply.EnsureStatus(int.Parse(text, CultureInfo.InvariantCulture)),
            CheckKind.Path => reply.EnsurePath(text),
            CheckKind.Redirect => reply.EnsureRedirect(),
            CheckKind.Text => _values.Within(reply, check.Within).EnsureText(text),
            CheckKind.Content => reply.EnsureContent(text),
            CheckKind.Json => reply.EnsureJson(text, _values.TextAt(check.Arguments, 1)),
            _ => (object)reply.Match(text),
        };
    }
}
