namespace Orca.Diagnostics.Counting;

/// <summary>A dictionary that keeps at least its latest entries, and at most twice as many. Not thread-safe.</summary>
internal sealed class Latest<TKey, TValue>(int count)
    where TKey : notnull
{
    private Dictionary<TKey, TValue> _new = [];
    private Dictionary<TKey, TValue> _old = [];

    /// <summary>Gets or sets a value. It is the default if there is none.</summary>
    public TValue? this[TKey key]
    {
        get => _new.TryGetValue(key, out var value) ? value : _old.GetValueOrDefault(key);
        set
        {
            if (_new.Count >= count)
            {
                (_old, _new) = (_new, []);
            }

            _new[key] = value!;
        }
    }
}
