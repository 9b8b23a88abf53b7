namespace Orca.Execution.Logins;

/// <summary>The tokens that the scenarios of a drone share, by their source or account. Thread-safe.</summary>
/// <remarks>A test can use a new account in each iteration. So whenever the cache has doubled, it drops the abandoned tokens.</remarks>
internal sealed class TokenCache
{
    private const int FirstSweep = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<object, Token> _tokens = [];
    private int _sweepAt = FirstSweep;

    public Token GetOrAdd(object key, Func<Token> create)
    {
        lock (_lock)
        {
            if (_tokens.TryGetValue(key, out var token))
            {
                return token;
            }

            if (_tokens.Count >= _sweepAt)
            {
                Sweep();
            }

            return _tokens[key] = create();
        }
    }

    private void Sweep()
    {
        foreach (var (key, token) in _tokens)
        {
            if (token.IsAbandoned)
            {
                _tokens.Remove(key);
            }
        }

        _sweepAt = Math.Max(FirstSweep, 2 * _tokens.Count);
    }
}
