using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>The passwords that one user has filled into pages, which a response can repeat. Thread-safe.</summary>
internal sealed class TypedPasswords
{
    // A user that registers with a new password in each iteration would fill the memory.
    private const int MostOfEarlierIterations = 1_000;

    private readonly OrderedDictionary<string, bool> _latestLast = [];

    public void Add(string field, string password)
    {
        if (password.Length == 0)
        {
            return;
        }

        // A short word is hidden only beside its field's name.
        var secret = SecretMask.IsDistinctive(password) ? password : $"{field}={password}";
        lock (_latestLast)
        {
            _latestLast.TryAdd(secret, true);
        }
    }

    public string[] List()
    {
        lock (_latestLast)
        {
            return [.. _latestLast.Keys];
        }
    }

    public void ForgetOldest()
    {
        lock (_latestLast)
        {
            while (_latestLast.Count > MostOfEarlierIterations)
            {
                _latestLast.RemoveAt(0);
            }
        }
    }
}
