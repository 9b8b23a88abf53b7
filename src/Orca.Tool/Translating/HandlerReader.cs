using System.Collections.Immutable;
using Acornima;
using Acornima.Ast;
using Orca.Execution.Requests;
using Orca.Plans;

namespace Orca.Tool.Translating;

/// <summary>Translates the statements of a response handler of Rider into actions. The script is only parsed, and never runs.</summary>
internal sealed class HandlerReader(string source, bool isBeforeRequest)
{
    private const int MaxNesting = 20;
    private const int MaxConditions = 100;
    private const int MaxVariables = 10_000;
    private const int MaxTokens = 250_000;
    private const int MaxProblems = 20;
    private const int MaxNameLength = 80;

    private readonly ImmutableArray<Problem>.Builder _problems = ImmutableArray.CreateBuilder<Problem>();
    private readonly Queue<PendingTest> _tests = [];
    private readonly string _setter = isBeforeRequest ? "request.variables.set" : "client.global.set";
    private int _variables;
    private int _tokens;

    /// <summary>Returns the actions of a script, or problems whose lines count from its start.</summary>
    public static Outcome<HandlerAction[]> Read(string script, bool isBeforeRequest)
    {
        var reader = new HandlerReader(script, isBeforeRequest);
        try
        {
            var actions = reader.ReadScript(new Parser(new() { OnToken = reader.Count }).ParseScript(script));
            return reader._problems.Count > 0 ? reader._problems.ToImmutable() : actions;
        }
        catch (ParseErrorException e)
        {
            return new Problem($"This script isn't valid JavaScript: {e.Description}.") { Line = reader.FindLine(e.Error.Index) };
        }
        catch (FormatException e)
        {
            return new Problem(e.Message) { Line = 1 };
        }
        catch (InsufficientExecutionStackException)
        {
            return new Problem("This script is nested too deep. Simplify it.") { Line = 1 };
        }
    }

    // The syntax tree takes about a hundred bytes for each token.
    private void Count(in Token token)
    {
        if (++_tokens > MaxTokens)
        {
            throw new FormatException("This script has more than 250,000 words and signs. Shorten it.");
        }
    }

    // Rider runs the tests after the rest of the script, so they see the last value of each name.
    private HandlerAction[] ReadScript(Script script)
    {
        List<HandlerAction> resets = [];
        List<HandlerAction> actions = [.. ReadAll([.. script.Body], new(ScriptScope.OfFunction(script, null)))];
        while (_tests.TryDequeue(out var pending))
        {
            var inside = pending.Place with { Scope = ScriptScope.OfFunction(pending.Body, pending.Place.Scope), IsInTest = true };
            var test = new HandlerAction(ActionKind.Test, pending.Name) { Then = ReadBody(pending.Body, inside) };
            if (pending.WasReached is { } flag)
            {
                // The handlers of a request share their variables.
                resets.Add(new(ActionKind.Assign, flag.Text, FormulaReader.Null));
                test = new(ActionKind.If, "", flag) { Then = [test] };
            }

            actions.Add(test);
        }

        return [.. resets, .. actions];
    }

    private HandlerAction[] ReadBody(Node body, Place place) => ReadAll(body is BlockStatement block ? [.. block.Body] : [body], place);

    private HandlerAction[] ReadAll(Node[] statements, Place outer)
    {
        var place = outer with { Scope = outer.Scope.Enter(statements) };
        List<HandlerAction> actions = [];
        foreach (var statement in statements.TakeWhile(_ => _problems.Count < MaxProblems))
        {
            Try(() => actions.AddRange(ReadStatement(statement, place)));
        }

        return [.. actions];
    }

    private HandlerAction[] ReadStatement(Node statement, Place place) => statement switch
    {
        EmptyStatement or Directive => [],
        VariableDeclaration declaration => ReadDeclaration(declaration, place.Scope),
        BlockStatement block => ReadBody(block, place.Inside(block)),
        IfStatement branch => ReadIf(branch, place),
        ExpressionStatement { Expression: CallExpression call } => ReadCall(call, place),
        CallExpression call => ReadCall(call, place),
        _ => throw new UnsupportedScriptException(statement),
    };

    private HandlerAction[] ReadIf(IfStatement branch, Place outer)
    {
        var place = outer.Conditions < MaxConditions
            ? outer with { Conditions = outer.Conditions + 1 }
            : throw new UnsupportedScriptException(branch, $"This statement depends on more than {MaxConditions} conditions.");
        var vars = place.Scope.Function;
        var (before, firstChange) = (vars.Values, vars.Changes.Count);
        var (then, afterThen) = ReadBranch(branch.Consequent, place.Inside(branch));
        var (otherwise, afterElse) = ReadBranch(branch.Alternate, branch.Alternate is IfStatement ? place : place.Inside(branch));
        string[] changed = [.. vars.Changes.Skip(firstChange).Distinct()];
        if (then is [] && otherwise is [] && changed is [])
        {
            return [];
        }

        // A var outlives its branch, so both branches leave its value in one variable.
        var condition = FormulaReader.Read(branch.Test, place.Scope);
        foreach (var name in changed)
        {
            var merged = CreateVariable(name);
            then.Add(new(ActionKind.Assign, merged.Text, afterThen[name]));
            otherwise.Add(new(ActionKind.Assign, merged.Text, afterElse[name]));
            vars.Set(name, merged);
        }

        return [new(ActionKind.If, "", condition) { Then = [.. then], Else = otherwise is [] ? null : [.. otherwise] }];

        (List<HandlerAction> Actions, ImmutableDictionary<string, Formula?> Vars) ReadBranch(Node? body, Place inside)
        {
            List<HandlerAction> actions = body is null ? [] : [.. ReadBody(body, inside)];
            (var after, vars.Values) = (vars.Values, before);
            return (actions, after);
        }
    }

    private HandlerAction[] ReadCall(CallExpression call, Place place)
    {
        var scope = place.Scope;
        switch (FormulaReader.GetPath(call.Callee), call.Arguments.ToArray())
        {
            case ("client.log" or "console.log" or "console.info" or "console.debug" or "console.warn" or "console.error", _):
                return [];
            case (var function, [var name, var value]) when function == _setter:
                return [new(ActionKind.Capture, FormulaReader.ReadName(name, scope), FormulaReader.Read(value, scope))];
            case ("client.global.clear", [var name]):
                return [new(ActionKind.Capture, FormulaReader.ReadName(name, scope), FormulaReader.Null)];
            case ("client.test", [var name, IFunction { Params.Count: 0, Generator: false } test]):
                var flag = place is { Conditions: 0, IsInTest: false } ? null : CreateVariable("reached");
                _tests.Enqueue(new(Describe(name), test.Body, place.Inside(call), flag));
                return flag is null ? [] : [new(ActionKind.Assign, flag.Text, new(Operation.Json, "true"))];
            case ("client.assert", [var condition, .. { Length: <= 1 } message]):
                var text = Describe(message is [StringLiteral { Value.Length: > 0 } given] ? given : condition);
                var assertion = new HandlerAction(ActionKind.Assert, text, FormulaReader.Read(condition, scope));
                return [place.IsInTest ? assertion : new(ActionKind.Test, Describe(condition)) { Then = [assertion] }];
            default:
                throw new UnsupportedScriptException(call);
        }
    }

    private HandlerAction[] ReadDeclaration(VariableDeclaration declaration, ScriptScope scope)
    {
        var owner = declaration.Kind == VariableDeclarationKind.Var ? scope.Function : scope;
        List<HandlerAction> actions = [];
        foreach (var variable in declaration.Declarations.TakeWhile(_ => _problems.Count < MaxProblems))
        {
            Try(() => Declare(variable, scope, owner, actions));

            // After a problem, the name is still known, so that its uses aren't further problems.
            foreach (var name in ScriptScope.GetNames(variable).Where(name => owner.Find(name) is null))
            {
                owner.Set(name, FormulaReader.Null);
            }
        }

        return [.. actions];
    }

    private void Declare(VariableDeclarator variable, ScriptScope scope, ScriptScope owner, List<HandlerAction> actions)
    {
        if (ScriptScope.GetNames(variable).Any(each => each is "client" or "response"))
        {
            throw new UnsupportedScriptException(variable);
        }

        var value = FormulaReader.Read(variable.Init ?? throw new UnsupportedScriptException(variable), scope);
        if (variable.Id is Identifier { Name: var name })
        {
            owner.Set(name, Keep(name, value));
            return;
        }

        if (variable.Id is not ObjectPattern pattern)
        {
            throw new UnsupportedScriptException(variable);
        }

        var whole = Keep("members", value);
        foreach (var member in pattern.Properties)
        {
            if (member is not Property { Computed: false, Key: Identifier key, Value: Identifier target })
            {
                throw new UnsupportedScriptException(member);
            }

            owner.Set(target.Name, Keep(target.Name, whole.Follow([new(key.Name, 0)])));
        }

        // What is the same in the whole handler needs no variable. So an assertion on the status stays recognizable.
        Formula Keep(string written, Formula formula)
        {
            if (formula is { Operation: Operation.Status or Operation.Body or Operation.Json or Operation.Text, Text.Length: < 100 })
            {
                return formula;
            }

            var kept = CreateVariable(written);
            actions.Add(new(ActionKind.Assign, kept.Text, formula));
            return kept;
        }
    }

    private Formula CreateVariable(string written) => ++_variables <= MaxVariables
        ? new(Operation.Variable, $"{string.Concat(written.Take(MaxNameLength).Where(char.IsAsciiLetter))}_{_variables}")
        : throw new FormatException("This script needs more than 10,000 variables. Shorten it.");

    private void Try(Action read)
    {
        try
        {
            read();
        }
        catch (UnsupportedScriptException e)
        {
            var what = e.Limit is { } limit
                ? $"{limit} Simplify it."
                : $"Orca runs no scripts, and can't translate '{Redaction.ForDisplay(Describe(e.Node))}'. "
                    + $"Use {_setter}, and in a response handler also client.test, client.assert, const, and if.";
            _problems.Add(new(what) { Line = FindLine(e.Node.Start) });
        }
    }

    // The names of checks must be fixed texts, so one that is computed stays as it is written.
    private string Describe(Node node)
    {
        var text =
            node is StringLiteral literal && !string.IsNullOrWhiteSpace(literal.Value) ? literal.Value : source[node.Start..node.End];
        return string.Concat(PlainText.OneLine(text).EnumerateRunes().Take(MaxNameLength));
    }

    private int FindLine(int index) => source.AsSpan(0, Math.Clamp(index, 0, source.Length)).Count('\n') + 1;

    /// <summary>Where a statement stands. A statement with its braces is one level, and so is a chain of <c>else if</c>.</summary>
    private sealed record Place(ScriptScope Scope, int Depth = 0, int Conditions = 0, bool IsInTest = false)
    {
        public Place Inside(Node statement) => Depth < MaxNesting
            ? this with { Depth = Depth + 1 }
            : throw new UnsupportedScriptException(statement, $"This statement is nested more than {MaxNesting} deep.");
    }

    /// <summary>A test whose body is still to be read. If the script may skip it, a variable says whether it was reached.</summary>
    private sealed record PendingTest(string Name, Node Body, Place Place, Formula? WasReached);
}

/// <summary>A part of a script has no action or formula.</summary>
internal sealed class UnsupportedScriptException(Node node, string? limit = null) : Exception
{
    public Node Node => node;

    /// <summary>Gets a sentence about the limit that it exceeds, or null.</summary>
    public string? Limit => limit;
}
