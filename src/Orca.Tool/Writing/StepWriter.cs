using System.Globalization;
using Orca.Tool.Scripts;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes the statements of a user's start, or of an iteration.</summary>
internal sealed class StepWriter(TestScript script, List<ScriptStep> steps, ProgramText code, ValueWriter values)
{
    private const int ShortLine = 90;

    private readonly ILookup<int?, Variable> _readFrom = script.Values.OfType<Variable>().ToLookup(variable => variable.Source);
    private readonly SharedHeaders _headers = new(steps, code, values);
    private bool _hasPage;

    /// <summary>Writes the steps. Returns the local functions that have taken some of them, for the end of the block.</summary>
    public List<CodeLine> Write()
    {
        var functions = new LocalFunctions(code, values);
        foreach (var (index, step) in steps.Index().Where(each => !each.Item.IsAlongside))
        {
            if (step is NoteStep note)
            {
                code.Add(note.IsHeading && index > 0 ? [""] : []);
                code.Comment(note.Text);
            }
            else if (step is RequestStep request)
            {
                code.Add(index > 0 ? [""] : []);
                new RequestWriter(request, code, values).Write([.. _readFrom[step.Number]]);
            }
            else
            {
                List<ScriptStep> together = [step, .. steps.Skip(index + 1).TakeWhile(next => next.IsAlongside)];
                functions.Add(together, () => Write(together));
            }
        }

        code.Position = null;

        // Headings already show the parts of a long block.
        return steps.Exists(step => step is NoteStep) ? [] : functions.Extract();
    }

    private void Write(List<ScriptStep> together)
    {
        var pause = together[0].Pause;
        var thinksInLine = together is [not OpenStep { InNewTab: true }];
        code.Position = null;
        if (pause is not null && !thinksInLine)
        {
            code.Add($"await user.ThinkAsync(TimeSpan.FromSeconds({Number(pause.Least)}), TimeSpan.FromSeconds({Number(pause.Most)}));");
        }

        together.ForEach(Prepare);
        string[] think = pause is not null && thinksInLine ? [$".Think(seconds: {Number(pause.Least)}, upTo: {Number(pause.Most)})"] : [];
        var actions = together.ConvertAll(step => WriteAction(step, think));
        if (together is [CallStep { Method: "GET", Checks: [_] } call] && !IsRead(call) && actions[0].Length < ShortLine + 10)
        {
            values.Declare(call.Values);
            code.Position = new(call.Number, StepPart.Action);
            code.Add($"{Chain($"(await {actions[0]}){Break}", call.Checks.Select(WriteCheck))};");
            return;
        }

        Send(ReceiverOf(together), together, actions);
        together.ForEach(Read);
    }

    private static string Number(double seconds) => seconds.ToString(CultureInfo.InvariantCulture);

    private bool IsRead(ScriptStep step) => step.Renews.Count > 0 || _readFrom.Contains(step.Number);

    private void Prepare(ScriptStep step)
    {
        code.Add(step.Expected is { } status ? [$"user.Expect({status});"] : []);
        code.Add(step.Cookies.Select(cookie => $"user.Cookies{values.Link("Set", cookie.Name, cookie.Value)};"));
        if (step.Stop is { } reason)
        {
            code.Types.Add("static void Stop(string reason) => throw new InvalidOperationException(reason);");
            code.Add("// Make sure that the next request reaches only this user's records, and then remove this.");
            code.Position = new(step.Number, StepPart.Stop);
            code.Add($"Stop({values.Write(reason)});");
        }

        code.Position = new(step.Number, StepPart.Remarks);
        foreach (var remarks in step.Remarks.GroupBy(remark => remark.Title, remark => remark.Text))
        {
            code.Comment($"{remarks.Key}: {string.Join("; ", remarks)}");
        }

        code.Position = null;
    }

    private string WriteAction(ScriptStep step, string[] think)
    {
        var (start, headers) = step is CallStep ? _headers.Begin(step) : ("page", []);
        values.Declare(step.Sent);
        return step switch
        {
            OpenStep { InNewTab: true } open => $"user{Last(step, script.HasCircuits ? "OpenBlazorAsync" : "OpenPageAsync", open.Address)}",
            OpenStep open => Chain(start, [.. think, Last(step, "GotoAsync", open.Address)]),
            ClickStep click => Named(click, Chain(start, [.. think, .. click.Inputs.SelectMany(WriteInput), .. WriteClick(click)])),
            _ => Chain(start, [.. think, .. headers.Select(values.WriteHeader), .. WriteCall((CallStep)step)]),
        };
    }

    // A click is named by its text, and only the usual suffix is left out of that.
    private static string Named(ClickStep click, string action)
    {
        var text = click.Text?.AndParts().OfType<Computed>().FirstOrDefault(part => part.Function == Function.UniqueLike);
        var name = text?.Arguments.Select(argument => argument.Key).First(key => key is not "");
        return name is null ? action : $"user.StepAsync({Quote(name)}{Comma}async ct => await {action})";
    }

    private IEnumerable<string> WriteUntil(CallStep call) => call.Until is var (arguments, every)
        ? [$".Poll({values.Write(arguments)}, everySeconds: {Number(every)}, timeoutSeconds: {Number(call.Until.TimeoutSeconds)})"]
        : [];

    private string WriteCheck(Check check) => string.Concat(values.Within(check.Within))
        + values.Link(check.Kind == CheckKind.Match ? "Match" : $"Ensure{check.Kind}", check.Arguments);

    private string Last(string method, params Value[] arguments) => $".{method}({values.Write(arguments)}, ct)";

    private string Last(ScriptStep step, string method, params Value[] arguments)
    {
        string?[] parts = [values.Write(arguments), step.Awaited is { } text ? $"until: {values.Write(text)}" : null, "ct"];
        return $".{method}({string.Join($", {LastBreak}", parts.Where(part => !string.IsNullOrEmpty(part)))})";
    }

    private IEnumerable<string> WriteClick(ClickStep click) =>
    [
        .. click.IsRefused ? (string[])[".ExpectRefusal()"] : [],
        .. values.Within(click.Within),
        click switch
        {
            { OnlyWaits: true } => Last("WaitForTextAsync", click.Awaited!),
            { Text: null } => Last(click, "SubmitAsync"),
            { Key: null } => Last(click, "ClickAsync", click.Text),
            _ => Last(click, "PressAsync", click.Text, click.Key),
        },
    ];

    private IEnumerable<string> WriteInput(Input input) => values.Within(input.Within).Append(input.Values switch
    {
        [SentFile file] => values.Link("SetInputFile", input.Label, file),
        [var only] => values.Link("Fill", input.Label, only),
        var choices => $".Fill({values.Write(input.Label)}, [{values.Write(choices)}])",
    });

    private IEnumerable<string> WriteCall(CallStep call) =>
    [
        .. call.Body is null ? [] : WriteBody(call.Body),
        .. WriteUntil(call),
        call.Method == "GET" ? Last("GetAsync", call.Address) : Last(call.OpensPage ? "OpenAsync" : "SendAsync", call.Method, call.Address),
    ];

    // A form is encoded in the character set of the header before it.
    private IEnumerable<string> WriteBody(CallBody body)
    {
        string[] type = body.Type is null ? [] : [values.Link("Header", "Content-Type", body.Type)];
        return body.Kind switch
        {
            BodyKind.Form => [.. type, WriteFields("Form", body.Parts)],
            BodyKind.Multipart => WriteParts(body.Parts),
            BodyKind.Json => [values.Link("Json", body.Parts[0].Value), .. type],
            _ => [values.Link("Body", body.Parts[0].Value, body.Type!)],
        };
    }

    private IEnumerable<string> WriteParts(NamedValue[] parts)
    {
        while (parts is [var first, ..])
        {
            NamedValue[] fields = [.. parts.TakeWhile(part => part.Value is not SentFile)];
            yield return fields is [] ? values.Link("File", first.SentName, first.Value) : WriteFields("Multipart", fields);
            parts = parts[Math.Max(1, fields.Length)..];
        }
    }

    private string WriteFields(string method, NamedValue[] fields) =>
        $".{method}({string.Join(Comma, fields.Select(field => $"({values.Write(field.SentName, field.Value)})"))})";

    private void Send(string receiver, List<ScriptStep> together, List<string> actions)
    {
        code.Position = new(together[0].Number, StepPart.Action);
        if (actions.Count == 1 || actions.Sum(action => action.Length) < ShortLine)
        {
            code.Add($"{receiver}await {(actions is [var only] ? only : $"Task.WhenAll({string.Join(Comma, actions)})")};");
            return;
        }

        code.Add($"{receiver}await Task.WhenAll(");
        foreach (var (step, action) in together.Zip(actions))
        {
            code.Position = new(step.Number, StepPart.Action);
            code.Add($"    {action}{(step == together[^1] ? ");" : ",")}");
        }
    }

    /// <summary>Names the responses that are needed later, and returns the start of their statement.</summary>
    private string ReceiverOf(List<ScriptStep> together)
    {
        var first = together[0];
        if (first is not CallStep { OpensPage: false } call)
        {
            var ofNewTab = _hasPage ? "page = " : "var page = ";
            (values.Replies[first.Number], _hasPage) = ("page", true);
            return first is ClickStep or OpenStep { InNewTab: false } ? "" : ofNewTab;
        }

        if (!together.Exists(step => step.Checks.Count > 0 || IsRead(step)))
        {
            return "";
        }

        var topic = together.TrueForAll(step => (step as CallStep)?.Topic == call.Topic) ? call.Topic : null;
        var name = values.NewName(together.Count > 1 ? $"{topic} replies" : $"{topic} reply");
        foreach (var (index, step) in together.Index())
        {
            values.Replies[step.Number] = together.Count > 1 ? $"{name}[{index}]" : name;
        }

        return $"var {name} = ";
    }

    private void Read(ScriptStep step)
    {
        // Reading a value proves as much as checking that one exists.
        var isImplied = step.Checks is [{ Kind: CheckKind.Json, Arguments: [Literal path] }] && _readFrom[step.Number]
            .Any(variable => variable.JsonPath?.StartsWith(path.Text.TrimEnd(']'), StringComparison.Ordinal) == true);
        var reply = values.Replies.GetValueOrDefault(step.Number, "");
        if (step.Checks.Count > 0 && !isImplied)
        {
            values.Declare(step.Values);
            code.Position = new(step.Number, StepPart.Checks);
            code.Add($"{Chain(reply, step.Checks.Select(WriteCheck))};");
        }

        code.Position = new(step.Number, StepPart.Values);
        values.Declare(_readFrom[step.Number].SelectMany(variable => variable.AndParts()));
        code.Add(step.Renews.Select(token => $"{values.Write(token)} = {reply}{values.Link("Json", token.JsonPath!)};"));
    }
}

/// <summary>Puts the headers that calls have in common into a variable, where that saves more than one short text.</summary>
internal sealed class SharedHeaders(List<ScriptStep> steps, ProgramText code, ValueWriter values)
{
    private const int MostLater = 20;
    private const int ShortText = 30;

    private readonly List<(List<NamedValue> Headers, string Call)> _shared = [([], "user.Call()")];

    /// <summary>Returns the call that a step begins with, and the headers that it lacks.</summary>
    public (string Call, IEnumerable<NamedValue> Lacking) Begin(ScriptStep step)
    {
        var own = step.Headers;
        var shared = _shared.Where(each => each.Headers.TrueForAll(own.Contains)).MaxBy(each => each.Headers.Count);
        var later = steps.Skip(steps.IndexOf(step) + 1).Take(MostLater).Select(each => own.FindAll(each.Headers.Contains))
            .Where(common => shared.Headers.TrueForAll(common.Contains)).ToList();
        if (later.MaxBy(Saving) is { } best && Saving(best) > 1)
        {
            values.Declare(best.SelectMany(header => header.Value.AndParts()));
            var name = values.NewName("api");
            var (start, added) = Begin(shared.Call, best.Except(shared.Headers));
            code.Add($"var {name} = {ProgramText.Chain(start, added.Select(values.WriteHeader))};");
            _shared.Add(shared = (best, name));
        }

        return Begin(shared.Call, own.Except(shared.Headers));

        int Saving(List<NamedValue> common) => later.Count(each => common.TrueForAll(each.Contains))
            * common.Except(shared.Headers).Where(header => !IsOpenPage(header))
                .Sum(header => header.Value is Literal { Text.Length: < ShortText } ? 1 : 2);
    }

    private static bool IsOpenPage(NamedValue header) => header.Value is Computed { Function: Function.OpenPage };

    private (string Call, IEnumerable<NamedValue> Lacking) Begin(string call, IEnumerable<NamedValue> lacking) =>
        call == _shared[0].Call && lacking.Any(IsOpenPage) ? ("page.Call()", lacking.Where(each => !IsOpenPage(each))) : (call, lacking);
}
