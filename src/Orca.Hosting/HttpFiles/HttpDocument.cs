using System.Text.RegularExpressions;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Sorts the lines of a .http file into blocks, variables, directives, and handlers. It resolves nothing.</summary>
internal sealed partial class HttpDocument
{
    // About the characters of the scripts and of their translations. More wouldn't fit into a plan.
    private const int MaxScriptSize = 5 << 20;
    private const int SizeOfNode = 20;

    private readonly List<(string Name, HttpLine Value)> _variables = [];
    private readonly HandlerTranslator? _translate;
    private readonly string[] _lines;
    private int _line;
    private int _requests;
    private long _scriptSize;
    private bool _hasRequestEnded;

    public HttpDocument(string file, HandlerTranslator? translate)
    {
        (File, _translate) = (file, translate);
        _lines = RequestFiles.ReadText(file).TrimEnd('\u001A').Split(["\r\r\n", "\r\n", "\n", "\r"], StringSplitOptions.None);
        Blocks = [new(this, "")];
        while (_line < _lines.Length && _requests <= HttpFile.MaxRequests)
        {
            Sort(_lines[_line++].TrimStart('\uFEFF'), Blocks[^1]);
            if (_scriptSize > MaxScriptSize)
            {
                throw new FormatException($"The scripts up to line {_line} are too long together. Shorten them, or split the file.");
            }
        }

        EndBlock();
        Variables = _variables.ToLookup(variable => variable.Name, variable => variable.Value);
    }

    public string File { get; }

    public List<HttpBlock> Blocks { get; }

    public IEnumerable<HttpBlock> Requests => Blocks.Where(block => block.Lines.Count > 0);

    /// <summary>Gets the values of each variable, in the order of their lines.</summary>
    public ILookup<string, HttpLine> Variables { get; }

    /// <summary>Returns the path of a file that this one names.</summary>
    public string Locate(string name) =>
        Path.Combine(Path.GetDirectoryName(Path.GetFullPath(File))!, name.Replace('\\', Path.DirectorySeparatorChar));

    // Keeps a block only for its request, or for problems that will be shown. The REST Client skips a pasted response.
    private void EndBlock()
    {
        var block = Blocks[^1];
        if (block.Lines is [var first, ..] && !StatusLine().IsMatch(first.Text))
        {
            _requests++;
        }
        else if (block.Lines.Count > 0 || block.Problems.Count == 0 || Blocks.Count - _requests > HttpFile.MaxProblems)
        {
            Blocks.RemoveAt(Blocks.Count - 1);
        }
    }

    private void Sort(string line, HttpBlock block)
    {
        var text = line.Trim();
        if (text.StartsWith("###", StringComparison.Ordinal))
        {
            var title = Name().Match(text) is { Success: true } named ? named.Groups["name"].Value : text.Trim('#', '-', '=', ' ', '\t');
            EndBlock();
            Blocks.Add(new(this, title));
            _hasRequestEnded = false;
        }
        else if (text.StartsWith("/*", StringComparison.Ordinal) && (block.Lines.Count == 0 || _hasRequestEnded))
        {
            ReadUntil("*/", text[2..], block);
        }
        else if (Name().Match(text) is { Success: true } name)
        {
            block.Name = name.Groups["name"].Value;
            CheckIsAbove("name", block);
        }
        else if (Directive().Match(text) is { Success: true } directive)
        {
            ReadDirective(directive.Groups["name"].Value, directive.Groups["value"].Value.Trim(), block);
        }
        else if (Script().Match(text) is { Success: true } script)
        {
            ReadScript(script, block);
        }
        else if (Variable().Match(text) is { Success: true } variable)
        {
            _variables.Add((variable.Groups["name"].Value, new(_line, variable.Groups["value"].Value)));
            block.Variables.Add(new(_line, variable.Groups["name"].Value));
        }
        else if (text is ['#', ..] or ['/', '/', ..] || (text.Length == 0 && (block.Lines.Count == 0 || _hasRequestEnded)))
        {
            return;
        }
        else if (_hasRequestEnded)
        {
            block.Refuse(_line, "This line follows the end of a request. Put a line with ### above it.");
            EndBlock();
            Blocks.Add(new(this, "") { Lines = { new(_line, line) } });
            _hasRequestEnded = false;
        }
        else
        {
            block.Lines.Add(new(_line, line));
        }
    }

    // Editors skip the names that they don't know. Those of other tools that change what is sent are rejected.
    private void ReadDirective(string name, string value, HttpBlock block)
    {
        switch (name.ToLowerInvariant())
        {
            case "prompt":
                block.Prompts.Add(value.Split(' ', '\t')[0]);
                break;
            case "no-redirect" or "no-cookie-jar" or "no-auto-encoding":
                block.Switches.Add(name);
                CheckIsAbove(name, block);
                break;
            case "timeout":
                block.Try(_line, () => block.Timeout = ReadTimeout(value));
                CheckIsAbove(name, block);
                break;
            case "ref" or "forceref" or "import" or "loop" or "disabled" or "sleep" or "proxy":
                block.Refuse(_line, $"Orca doesn't support '@{name}'. Remove the line. To send another file first, use --login.");
                break;
            default:
                break;
        }
    }

    /// <summary>Reads seconds, or a number with the unit ms, s, or m.</summary>
    public static TimeSpan ReadTimeout(string text)
    {
        var match = Duration().Match(text);
        var unit = match.Groups["unit"].Value switch { "ms" => 1, "m" => 60_000, _ => 1000 };
        return ValueText.TryParse(match.Groups["number"].Value, out double number, out _) && number * unit is >= 1 and <= 86_400_000
            ? TimeSpan.FromMilliseconds((long)(number * unit))
            : throw new FormatException("This timeout isn't a time from 1 ms to a day. Write seconds, or such as '500 ms' or '2 m'.");
    }

    private void CheckIsAbove(string directive, HttpBlock block)
    {
        if (block.Lines.Count > 0)
        {
            block.Refuse(_line, $"'@{directive}' stands inside a request. Put it above the request, after a line with ###.");
        }
    }

    private void ReadScript(Match start, HttpBlock block)
    {
        var line = _line;
        var script = start.Groups["code"].Success ? ReadUntil("%}", start.Groups["code"].Value, block) : null;
        _hasRequestEnded = block.Lines.Count > 0;
        if (start.Groups["link"].Success)
        {
            return;
        }

        var isBefore = start.Value[0] == '<';
        if (start.Value[0] == '?')
        {
            block.Refuse(line, "Orca doesn't support assertions with '??'. Remove this, or write client.assert in a handler.");
        }
        else if (isBefore != (block.Lines.Count == 0))
        {
            block.Refuse(line, "This script is on the wrong side of its request. '<' stands above it and '>' below, with no ### between.");
        }
        else if (script is not null)
        {
            Translate(script, isBefore, File, line, block);
        }
        else if (start.Groups["file"].Success)
        {
            var file = Locate(start.Groups["file"].Value);
            block.Try(line, () => Translate(RequestFiles.ReadText(file), isBefore, file, 1, block));
        }
    }

    private void Translate(string script, bool isBefore, string file, int firstLine, HttpBlock block)
    {
        _scriptSize += script.Length;
        var translated = _translate?.Invoke(script, isBefore)
            ?? new Problem("Only the orca command reads scripts. Run the file with 'orca run'.") { Line = 1 };
        if (translated.TryGet(out var actions, out var problems) && (!isBefore || Array.TrueForAll(actions, IsConstant)))
        {
            Keep(actions, isBefore, block);
            return;
        }

        // A request that uses a value of this script has no problem of its own.
        foreach (var name in Setter().Scan(script).Select(setter => setter.Groups["name"].Value))
        {
            Keep([new(ActionKind.Capture, name, new(Operation.Text, "1"))], isBefore, block);
        }

        const string OnlyConstants =
            "Orca runs no scripts. One above a request can only give request.variables.set a fixed text or number.";
        foreach (var problem in problems.DefaultIfEmpty(new(OnlyConstants) { Line = 1 }))
        {
            block.Refuse(problem with { File = file, Line = firstLine + problem.Line - 1 });
        }
    }

    private static bool IsConstant(HandlerAction action) =>
        action is { Kind: ActionKind.Capture, Value: { Operation: Operation.Text } or { Operation: Operation.Json, Text: not "null" } };

    private void Keep(HandlerAction[] actions, bool isBefore, HttpBlock block)
    {
        _scriptSize += HandlerAction.Flatten(actions)
            .SelectMany(action => (action.Value?.Flatten() ?? []).Select(formula => formula.Text).Append(action.Text))
            .Sum(text => (long)SizeOfNode + text.Length);
        if (isBefore)
        {
            Array.ForEach(actions, constant => block.Constants[constant.Text] = constant.Value!.Text);
            return;
        }

        block.Handler.AddRange(actions);
        NoteCaptures(actions, isCertain: true, block);
    }

    // A test counts as certain, because its step has failed if it ends early.
    private static void NoteCaptures(HandlerAction[] actions, bool isCertain, HttpBlock block)
    {
        foreach (var action in actions)
        {
            if (action.Kind == ActionKind.Capture)
            {
                block.Sets[action.Text] = isCertain || block.Sets.GetValueOrDefault(action.Text);
            }

            if (action is { Kind: ActionKind.Capture, Value: { Operation: Operation.Json, Text: "null" } })
            {
                block.Clears.Add(action.Text);
            }

            NoteCaptures([.. action.Then ?? [], .. action.Else ?? []], isCertain && action.Kind == ActionKind.Test, block);
        }
    }

    // Returns the text up to a mark, which may stand on a later line, or null if there is none.
    private string? ReadUntil(string mark, string text, HttpBlock block)
    {
        var first = _line;
        List<string> lines = [text];
        while (!lines[^1].Contains(mark, StringComparison.Ordinal) && _line < _lines.Length)
        {
            lines.Add(_lines[_line++]);
        }

        if (lines[^1].Split(mark, 2) is not [var last, var rest])
        {
            block.Refuse(first, $"This has no closing '{mark}'. Add one.");
            return null;
        }

        if (rest.Trim() is not ("" or ";" or ['#', ..] or ['/', '/', ..]) || rest.Contains("###", StringComparison.Ordinal))
        {
            block.Refuse(_line, $"Text follows '{mark}'. Move it to the next line.");
        }

        return string.Join('\n', [.. lines[..^1], last]);
    }

    [GeneratedRegex(@"^(#+|//+)\s*@name(?>[\s=]+)(?<name>.+)", RegexOptions.IgnoreCase)]
    private static partial Regex Name();

    // With an equals sign, it is a variable that was commented out.
    [GeneratedRegex(@"^(#+|//+)\s*@(?<name>(?>[\w.-]{1,100}))(?!\s*=)(?<value>.*)")]
    private static partial Regex Directive();

    [GeneratedRegex(@"^(?<number>[0-9]{1,9}(\.[0-9]{1,9})?)\s*(?<unit>ms|s|m)?$")]
    private static partial Regex Duration();

    // A link names a file with an earlier response, or one for the next.
    [GeneratedRegex(@"^([<>]\s*\{%(?<code>.*)|>(?>\s+)(?<file>.*\.js)$|(?<link>>>!?|<>)\s|\?\?\s)")]
    private static partial Regex Script();

    [GeneratedRegex(@"^@(?<name>[\w.-]+)\s*=\s*(?<value>.*)")]
    private static partial Regex Variable();

    [GeneratedRegex("""(client\.global|request\.variables)\.set\(\s*["'`](?<name>[\w.-]+)""")]
    private static partial Regex Setter();

    [GeneratedRegex(@"^\s*HTTP/[0-9.]+ [0-9]{3}\b")]
    private static partial Regex StatusLine();
}

/// <summary>Translates a script of Rider. Only the tool has one, because it needs a parser for JavaScript.</summary>
/// <returns>Its actions, or problems whose lines count from the start of the script.</returns>
internal delegate Outcome<HandlerAction[]> HandlerTranslator(string script, bool isBeforeRequest);
