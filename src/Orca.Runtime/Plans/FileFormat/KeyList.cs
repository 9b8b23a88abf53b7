using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Orca.Plans.FileFormat;

/// <summary>Lists the keys of one object of a plan once. Reading, writing, and comparing follow, in the order of the list.</summary>
/// <typeparam name="T">The record with the values. Its properties have the defaults.</typeparam>
/// <param name="defaults">The record without any key, if a key with its default is left out. Stored fingerprints depend on that.</param>
internal sealed class KeyList<T>(T? defaults = null)
    where T : class
{
    private readonly List<Key> _keys = [];

    public ImmutableArray<string> Names => [.. _keys.Select(key => key.Name)];

    /// <summary>Gets what the schema must say about each key.</summary>
    public IEnumerable<(string Name, string Schema)> Schemas => _keys.Select(key => (key.Name, key.Schema));

    /// <summary>Adds a key.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="kind">Its kind of value.</param>
    /// <param name="get">Returns its value, or null if it has none.</param>
    /// <param name="set">Returns the record with another value.</param>
    /// <param name="isAlwaysWritten">Whether its default is written too.</param>
    public KeyList<T> Add<TValue>(
        string name, PlanValue<TValue> kind, Func<T, object?> get, Func<T, TValue, T> set, bool isAlwaysWritten = false)
    {
        _keys.Add(new(name, kind.Schema, isAlwaysWritten || defaults is null)
        {
            Read = section => kind.Read(section, name),
            Write = value => value is TValue typed ? kind.Write(typed) : null,
            Get = get,
            Set = (owner, value) => value is TValue typed ? set(owner, typed) : owner,
            AreSame = (one, other) => (get(one), get(other)) switch
            {
                (TValue first, TValue second) => kind.AreSame(first, second),
                var (first, second) => first is null && second is null,
            },
        });
        return this;
    }

    /// <summary>Adds keys that the object's own reader and writer handle, because they depend on other keys.</summary>
    public KeyList<T> AddNames(params string[] names)
    {
        _keys.AddRange(names.Select(name => new Key(name, PlanValue.AnySchema, IsAlwaysWritten: false)));
        return this;
    }

    /// <summary>Returns a record with the values of a section in place of its own.</summary>
    public T Read(PlanSection section, T owner) => _keys.Aggregate(owner, (read, key) => key.Set(read, key.Read(section)));

    /// <summary>Adds the keys of a record to an object.</summary>
    public JsonObject Write(T owner, JsonObject json)
    {
        foreach (var key in _keys.Where(key => key.IsAlwaysWritten || defaults is null || !key.AreSame(owner, defaults)))
        {
            if (key.Write(key.Get(owner)) is { } value)
            {
                json[key.Name] = value;
            }
        }

        return json;
    }

    /// <summary>Returns the key with a property's name, and a value for it.</summary>
    public (string Name, JsonNode? Value) Write(string property, object value)
    {
        var key = _keys.Single(key => key.Name.Equals(property, StringComparison.OrdinalIgnoreCase));
        return (key.Name, key.Write(value));
    }

    public bool AreSame(T one, T other) => _keys.TrueForAll(key => key.AreSame(one, other));

    /// <summary>Returns the values of the first record that both have, or that are always written. The others are the defaults.</summary>
    public T Common(T first, T other) => _keys.Where(key => key.IsAlwaysWritten || key.AreSame(first, other))
        .Aggregate(defaults ?? first, (common, key) => key.Set(common, key.Get(first)));

    private sealed record Key(string Name, string Schema, bool IsAlwaysWritten)
    {
        public Func<PlanSection, object?> Read { get; init; } = static _ => null;

        public Func<object?, JsonNode?> Write { get; init; } = static _ => null;

        public Func<T, object?> Get { get; init; } = static _ => null;

        public Func<T, object?, T> Set { get; init; } = static (owner, _) => owner;

        public Func<T, T, bool> AreSame { get; init; } = static (_, _) => true;
    }
}
