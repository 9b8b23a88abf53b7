using Orca.Results;

namespace Orca.Diagnostics.Model;

/// <summary>Numbers the distinct queries of an instance, so that their spans needn't repeat the whole text. Thread-safe.</summary>
internal sealed class StatementTable
{
    private const int MaxStatements = 2_000, MaxCharacters = 1_000_000;

    private readonly OrderedDictionary<(string Database, string Text), TableRead[]?> _plans = [];
    private int _characters;

    /// <summary>Returns the number of a masked query, from 1 on; or 0 if there are too many.</summary>
    public int Add(string database, string text, TableRead[]? plan = null)
    {
        var key = (database, text);
        lock (_plans)
        {
            if (_plans.TryGetValue(key, out var known))
            {
                _plans[key] = known ?? plan;
            }
            else if (_plans.Count < MaxStatements && _characters < MaxCharacters)
            {
                _plans.Add(key, plan);
                _characters += text.Length;
            }

            return _plans.IndexOf(key) + 1;
        }
    }

    public Statement[] ToArray()
    {
        lock (_plans)
        {
            return [.. _plans.Select(pair => new Statement(pair.Key.Text, pair.Value))];
        }
    }
}

/// <summary>A query without its values, and its plan if the database has explained it.</summary>
internal sealed record Statement(string Text, TableRead[]? Plan = null);
