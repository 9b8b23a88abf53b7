using System.Collections.Immutable;
using Acornima.Ast;
using Orca.Execution.Requests;

namespace Orca.Tool.Translating;

/// <summary>The names of a function or a block, with their values at the statement that is being read.</summary>
internal sealed class ScriptScope(ScriptScope? outer, ScriptScope? function, IEnumerable<VariableDeclaration> declarations, Formula? unset)
{
    /// <summary>Gets the scope that a <c>var</c> belongs to.</summary>
    public ScriptScope Function => function ?? this;

    /// <summary>Gets or sets the values. Above its declaration, a <c>let</c> or <c>const</c> has none.</summary>
    public ImmutableDictionary<string, Formula?> Values { get; set; } =
        declarations.SelectMany(each => each.Declarations).SelectMany(GetNames).Distinct().ToImmutableDictionary(name => name, _ => unset);

    /// <summary>Gets the names that were set, in order.</summary>
    public List<string> Changes { get; } = [];

    public static ScriptScope OfFunction(Node body, ScriptScope? outer) => new(outer, null, FindVars(body), FormulaReader.Null);

    public static IEnumerable<string> GetNames(VariableDeclarator variable)
    {
        var targets =
            variable.Id is ObjectPattern pattern ? pattern.Properties.OfType<Property>().Select(each => each.Value) : [variable.Id];
        return targets.OfType<Identifier>().Select(target => target.Name);
    }

    public ScriptScope Enter(IEnumerable<Node> block) =>
        new(this, Function, block.OfType<VariableDeclaration>().Where(each => each.Kind != VariableDeclarationKind.Var), null);

    public Formula? Find(string name) => Values.TryGetValue(name, out var value) ? value : outer?.Find(name);

    public void Set(string name, Formula value)
    {
        Values = Values.SetItem(name, value);
        Changes.Add(name);
    }

    private static IEnumerable<VariableDeclaration> FindVars(Node body)
    {
        var open = new Stack<Node>([body]);
        while (open.TryPop(out var node))
        {
            if (node is VariableDeclaration { Kind: VariableDeclarationKind.Var } declaration)
            {
                yield return declaration;
            }
            else if (node is Script or BlockStatement or IfStatement)
            {
                node.ChildNodes.ToList().ForEach(open.Push);
            }
        }
    }
}
