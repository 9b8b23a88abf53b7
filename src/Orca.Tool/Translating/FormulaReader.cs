using System.Globalization;
using Acornima;
using Acornima.Ast;
using Orca.Execution.Requests;
using Orca.Hosting.HttpFiles;
using static Orca.Execution.Requests.Formula;

namespace Orca.Tool.Translating;

/// <summary>Translates an expression of a script, or throws an <see cref="UnsupportedScriptException"/>.</summary>
internal sealed class FormulaReader(ScriptScope scope)
{
    private const int MaxTerms = 100;
    private const int MaxDepth = 150;

    private int _terms;
    private int _depth;

    public static Formula Null { get; } = new(Operation.Json, "null");

    /// <summary>Reads an expression, with the constants that it can use.</summary>
    public static Formula Read(Node node, ScriptScope scope) => new FormulaReader(scope).Read(node);

    /// <summary>Reads an expression that must be a fixed text.</summary>
    public static string ReadName(Node node, ScriptScope scope) => new FormulaReader(scope).ReadName(node);

    /// <summary>Returns a name with up to two dots, such as <c>client.global.set</c>, or null for any other expression.</summary>
    public static string? GetPath(Node node, int dots = 2) => node switch
    {
        Identifier name => name.Name,
        MemberExpression { Computed: false, Property: Identifier name } member
            when dots > 0 && GetPath(member.Object, dots - 1) is { } owner =>
            $"{owner}.{name.Name}",
        _ => null,
    };

    private string ReadName(Node node) =>
        Read(node) is { Operation: Operation.Text } name ? name.Text : throw new UnsupportedScriptException(node);

    // A term is a value with no other inside it, such as 1 or response.body.id.
    private Formula Read(Node node)
    {
        if (++_depth > MaxDepth)
        {
            throw new UnsupportedScriptException(node, $"This expression is nested more than {MaxDepth} deep.");
        }

        var before = _terms;
        var formula = Translate(node);
        (_terms, _depth) = (Math.Max(_terms, before + 1), _depth - 1);
        return _terms <= MaxTerms
            ? formula
            : throw new UnsupportedScriptException(node, $"This expression has more than {MaxTerms} terms.");
    }

    private Formula Translate(Node node) => node switch
    {
        StringLiteral text => new(Operation.Text, text.Value),
        NumericLiteral number when double.IsFinite(number.Value) => Number(number.Value),
        UnaryExpression { Operator: Operator.UnaryNegation, Argument: NumericLiteral number } when double.IsFinite(number.Value) =>
            Number(-number.Value),
        BooleanLiteral truth => new(Operation.Json, truth.Value ? "true" : "false"),
        NullLiteral or Identifier { Name: "undefined" } => Null,
        Identifier name when scope.Find(name.Name) is { } value => value,
        TemplateLiteral template => ReadTemplate(template),
        ChainExpression chain => Read(chain.Expression),
        MemberExpression member => ReadMember(member),
        CallExpression call => ReadCall(call),
        UnaryExpression { Operator: Operator.LogicalNot } not => Call(Operation.Not, Read(not.Argument)),
        UnaryExpression { Operator: Operator.TypeOf } type => ReadType(type.Argument),
        BinaryExpression binary => ReadBinary(binary),
        ConditionalExpression choice => Call(Operation.Choose, Read(choice.Test), Read(choice.Consequent), Read(choice.Alternate)),
        _ => throw new UnsupportedScriptException(node),
    };

    private static Formula Number(double value) => new(Operation.Json, value.ToString(CultureInfo.InvariantCulture));

    // Formulas have one null, but the type of JavaScript's isn't that of a missing value.
    // So typeof tells the two apart for a property, but not for a variable that holds its value.
    private Formula ReadType(Node value) => Read(value) switch
    {
        _ when value is NullLiteral => new(Operation.Text, "object"),
        { Operation: Operation.Member } member => member with { Operation = Operation.TypeOfMember },
        var other => Call(Operation.TypeOf, other),
    };

    private Formula ReadTemplate(TemplateLiteral template)
    {
        var text = new Formula(Operation.Text, template.Quasis[0].Value.Cooked!);
        for (var i = 0; i < template.Expressions.Count; i++)
        {
            text = Call(Operation.Plus, text, Read(template.Expressions[i]));
            text =
                template.Quasis[i + 1].Value.Cooked is { Length: > 0 } rest ? Call(Operation.Plus, text, new(Operation.Text, rest)) : text;
        }

        return text;
    }

    private Formula ReadMember(MemberExpression member) => GetPath(member) switch
    {
        "response.status" => new(Operation.Status),
        "response.body" => new(Operation.Body),
        "response.contentType.mimeType" => new(Operation.MediaType),
        _ when member is { Computed: true, Property: NumericLiteral { Value: 0 }, Object: CallExpression { Arguments: [var name] } call }
            && GetPath(call.Callee) == "response.headers.valuesOf" => new(Operation.FirstHeader, ReadName(name)),
        not null when member.Object is Identifier owner && scope.Find(owner.Name) is null => throw new UnsupportedScriptException(member),
        _ => Call(
            Operation.Member,
            Read(member.Object),
            member is { Computed: false, Property: Identifier name } ? new(Operation.Text, name.Name) : Read(member.Property)),
    };

    private Formula ReadCall(CallExpression call) => (GetPath(call.Callee), call.Arguments.ToArray()) switch
    {
        ("response.headers.valueOf", [var name]) => new(Operation.FirstHeader, ReadName(name)),
        ("client.global.get", [var name]) => new(Operation.Captured, ReadName(name)),
        ("JSON.parse", [var text]) => Call(Operation.ParseJson, Read(text)),
        ("JSON.stringify", [var value]) => Call(Operation.WriteJson, Read(value)),
        ("Array.isArray", [var value]) => Call(Operation.IsArray, Read(value)),
        ("Number", [var value]) => Call(Operation.AsNumber, Read(value)),
        ("String", [var value]) => AsText(Read(value)),
        ("jsonPath", [var value, var path])
            when EarlierRequests.ReadPath(ReadName(path)) is { } steps && (_terms += steps.Length) < MaxTerms =>
            Read(value).Follow(steps),
        _ when call.Callee is MemberExpression { Computed: false, Property: Identifier method } member =>
            ReadMethod(call, member.Object, method.Name),
        _ => throw new UnsupportedScriptException(call),
    };

    private Formula ReadMethod(CallExpression call, Node owner, string method) => (method, call.Arguments.ToArray()) switch
    {
        ("includes", [var value])
            when owner is ArrayExpression { Elements.Count: > 0 } list && Read(value) is { Arguments: null } simple =>
            list.Elements.Select(item => Call(Operation.IsSame, simple, Read(item ?? (Node)list)))
                .Aggregate((a, b) => Call(Operation.Or, a, b)),
        ("includes", [var part]) => Call(Operation.Includes, Read(owner), Read(part)),
        ("startsWith", [var part]) => Call(Operation.StartsWith, Read(owner), Read(part)),
        ("hasOwnProperty", [var name]) => Call(Operation.HasMember, Read(owner), Read(name)),
        ("toString", []) => AsText(Read(owner)),
        ("trim", []) => Call(Operation.Trim, Read(owner)),
        ("split", { Length: <= 2 } given) => ReadCut(Operation.Split, owner, given),
        ("slice", { Length: <= 2 } given) => ReadCut(Operation.Slice, owner, given),
        ("substring", { Length: <= 2 } given) => ReadCut(Operation.Substring, owner, given),
        ("replace", { Length: 2 } given) => ReadCut(Operation.Replace, owner, given),
        _ => throw new UnsupportedScriptException(call),
    };

    // Null stands for an argument that is left out. JavaScript's own null would mean 0 or "null".
    private Formula ReadCut(Operation method, Node owner, Expression[] given)
    {
        return Call(method, Read(owner), ReadArgument(0), ReadArgument(1));

        Formula ReadArgument(int index)
        {
            if (index >= given.Length)
            {
                return Null;
            }

            // As a number, a text such as "0x10" would be 16.
            var (value, isNumber) = (Read(given[index]), (method, index) is not ((Operation.Replace, _) or (Operation.Split, 0)));
            var hasRadix = isNumber && value.Text.TrimStart() is ['0', var letter, ..] && char.IsAsciiLetter(letter);
            return value == Null || hasRadix ? throw new UnsupportedScriptException(given[index]) : value;
        }
    }

    private static Formula AsText(Formula value) => Call(Operation.Plus, new(Operation.Text), value);

    private Formula ReadBinary(BinaryExpression binary)
    {
        var (left, right) = (Read(binary.Left), Read(binary.Right));

        // Formulas have one null, but a member that is null isn't undefined.
        var same = binary.Right is Identifier { Name: "undefined" } && left.Operation == Operation.Member
            ? Call(Operation.Not, left with { Operation = Operation.HasMember })
            : Call(Operation.IsSame, left, right);
        return binary.Operator switch
        {
            Operator.StrictEquality => same,
            Operator.StrictInequality => same.Operation == Operation.Not ? same.Arguments![0] : Call(Operation.Not, same),
            Operator.Equality => Call(Operation.IsAlike, left, right),
            Operator.Inequality => Call(Operation.Not, Call(Operation.IsAlike, left, right)),
            Operator.LessThan => Call(Operation.IsLess, left, right),
            Operator.GreaterThan => Call(Operation.IsLess, right, left),
            Operator.LessThanOrEqual => Call(Operation.IsAtMost, left, right),
            Operator.GreaterThanOrEqual => Call(Operation.IsAtMost, right, left),
            Operator.LogicalAnd => Call(Operation.And, left, right),
            Operator.LogicalOr => Call(Operation.Or, left, right),
            Operator.NullishCoalescing => Call(Operation.OrElse, left, right),
            Operator.Addition => Call(Operation.Plus, left, right),
            Operator.In => Call(Operation.HasMember, right, left),
            _ => throw new UnsupportedScriptException(binary),
        };
    }
}
