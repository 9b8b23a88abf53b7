using System.Text.RegularExpressions;

namespace Orca.Analysis.Leaks;

/// <summary>Shortens the runtime's names of types to those of the source.</summary>
internal static partial class TypeNames
{
    /// <summary>Turns <c>System.Collections.Generic.List`1[Shop.Cart+Line]</c> into <c>List&lt;Cart.Line&gt;</c>.</summary>
    public static string Shorten(string type)
    {
        if (AsyncMethod().Match(type) is { Success: true } method)
        {
            return $"{method.Groups["type"]}.{method.Groups["method"]} call".TrimStart('.');
        }

        if (type.StartsWith("<>c", StringComparison.Ordinal))
        {
            return "closure";
        }

        var plain = NamespaceOrArity().Replace(type, "").Replace('+', '.');
        return Bracket().Replace(plain, bracket => bracket.Value switch { "[" => "<", "]" => ">", var array => array });
    }

    /// <summary>Returns whether it is the state of an async method, or the task that contains that.</summary>
    public static bool IsAsyncMethod(string type) => AsyncMethod().IsMatch(type);

    [GeneratedRegex(
        @"\A(\w+\.\+)?(\w*StateMachineBox.*[\[,][\w.+`]*?(?<type>\w+)(`\d+)?(\+<>c\w*)?\+)?<+(?<method>\w+)>[^+\[\]]*?d(__\d+)?\b",
        RegexOptions.ExplicitCapture)]
    private static partial Regex AsyncMethod();

    [GeneratedRegex(@"\w+\.|`\d+")]
    private static partial Regex NamespaceOrArity();

    [GeneratedRegex(@"\[,*\]|\[|\]")]
    private static partial Regex Bracket();
}
