namespace Orca;

/// <summary>The cookies of one user, kept as a browser keeps them. Thread-safe.</summary>
public abstract class UserCookies
{
    /// <summary>Returns the value of a cookie, or <see langword="null"/> if the user doesn't have it.</summary>
    /// <param name="name">The cookie's name.</param>
    /// <param name="address">Only consider the cookies that a request to this address carries. Default: all cookies.</param>
    public abstract string? Get(string name, Uri? address = null);

    /// <summary>Sets a cookie for all paths of a host. It replaces the host's cookies with that name.</summary>
    /// <param name="name">The cookie's name.</param>
    /// <param name="value">Its value, which is sent as UTF-8.</param>
    /// <param name="address">An address on the host. Default: the target.</param>
    /// <exception cref="ArgumentException">A header can't carry the name or the value.</exception>
    public abstract void Set(string name, string value, Uri? address = null);

    /// <summary>Removes all cookies with a name.</summary>
    /// <param name="name">The name.</param>
    public abstract void Remove(string name);

    /// <summary>Removes all cookies.</summary>
    public abstract void Clear();
}
