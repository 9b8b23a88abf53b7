using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Counting;

/// <summary>One comparison in a condition of PostgreSQL's plan, without its value.</summary>
internal sealed record PostgreSqlTerm(string Column, string Test)
{
    public const string Equal = "=?", Null = " IS NULL", NotNull = " IS NOT NULL", Other = " matches ?";

    public string WithoutCast => Column.Replace(" ::text", "", StringComparison.Ordinal);

    /// <summary>Reads a condition such as <c>((tenant = 7) AND (lower(email) = 'a'::text))</c>.</summary>
    public static List<PostgreSqlTerm> ReadAll(string condition)
    {
        var words = Split(TargetText.Statement(condition, "postgresql"));
        var terms = words.Contains("AND") ? words.Select(Split) : [words];
        return [.. terms.Where(term => term.Count > 2).Select(term => new PostgreSqlTerm(NameColumn(term[0]), NameTest(term)))];
    }

    /// <summary>Gives a column or an expression the same name in a condition and in the definition of an index.</summary>
    public static string NameColumn(string text)
    {
        var first = text.StartsWith("ROW(", StringComparison.Ordinal) ? text[4..].Split(',')[0] : text;
        var plain = TargetText.Statement(first, "postgresql").Replace("::", " ::", StringComparison.Ordinal);
        return string.Join(' ', plain.Split(['(', ')', '"', ' '], StringSplitOptions.RemoveEmptyEntries));
    }

    public override string ToString() => WithoutCast + Test;

    private static string NameTest(List<string> words) => words[1] switch
    {
        "=" => Equal,
        "<" or "<=" or "~<~" => "<?",
        ">" or ">=" or "~>=~" => ">?",
        "IS" when words[^1] == "NULL" => words[2] == "NOT" ? NotNull : Null,
        _ => Other,
    };

    // PostgreSQL puts each operation in parentheses. This returns the words directly inside the outermost ones.
    private static List<string> Split(string operation)
    {
        List<string> words = [];
        var text = operation is ['(', .. var inner, ')'] ? $"{inner} " : "";
        var (start, depth, isQuoted) = (0, 0, false);
        foreach (var (at, character) in text.Index())
        {
            isQuoted ^= character == '"';
            depth += isQuoted ? 0 : character switch { '(' => 1, ')' => -1, _ => 0 };
            if (character == ' ' && depth == 0 && !isQuoted)
            {
                words.Add(text[start..at]);
                start = at + 1;
            }
        }

        return words;
    }
}
