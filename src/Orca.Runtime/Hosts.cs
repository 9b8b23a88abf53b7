namespace Orca;

/// <summary>Tells whether two addresses lead to the same server.</summary>
internal static class Hosts
{
    /// <summary>Returns whether host and port are the same. The names of loopback are one host.</summary>
    public static bool AreSame(Uri one, Uri other) =>
        one.Port == other.Port && (one.IdnHost == other.IdnHost || (IsLoopback(one) && IsLoopback(other)));

    private static bool IsLoopback(Uri address) => address.IdnHost is "localhost" or "127.0.0.1" or "::1";
}
