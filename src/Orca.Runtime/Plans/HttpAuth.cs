using System.Text;

namespace Orca.Plans;

/// <summary>How users log in to the target. Without an account here, each user names its own with <c>user.UseAccount</c>.</summary>
/// <param name="Scheme">The scheme.</param>
public sealed record HttpAuth(AuthScheme Scheme)
{
    /// <summary>The value of <see cref="Accounts"/> for the account that the drone runs as.</summary>
    public const string ProcessAccount = "process";

    /// <summary>Gets the account of all users, such as <c>ada</c>, <c>CORP\ada</c>, or <c>ada@CORP.EXAMPLE</c>. Default: none.</summary>
    public string? User { get; init; }

    /// <summary>Gets the password of <see cref="User"/>. It is part of the plan, so it crosses Redis. Default: none.</summary>
    public string? Password { get; init; }

    /// <summary>Gets the name of the secret from which each drone reads that password instead. Default: none.</summary>
    public string? PasswordSecret { get; init; }

    /// <summary>
    /// Gets what takes the place of <see cref="User"/>: <c>process</c>, or a CSV file in the folder <c>data</c> with the columns
    /// <c>user</c> and <c>password</c>, of which each user gets one row. Default: none.
    /// </summary>
    public string? Accounts { get; init; }

    /// <summary>
    /// Gets the column names of <see cref="Accounts"/> if that file has no header, such as <c>user,password</c>. Default: its header.
    /// </summary>
    public string? Columns { get; init; }

    /// <summary>Gets whether the scheme logs in a connection, which only HTTP/1.1 allows, instead of a request.</summary>
    internal bool IsForConnections => Scheme is AuthScheme.Ntlm or AuthScheme.Negotiate;

    // Without the password.
    private bool PrintMembers(StringBuilder text)
    {
        text.AppendJoin(' ', Scheme, User ?? Accounts);
        return true;
    }
}

/// <summary>A scheme of HTTP authentication.</summary>
public enum AuthScheme
{
    /// <summary>No log-in. A scenario uses it to turn off the plan's.</summary>
    None,

    /// <summary>Basic (RFC 7617).</summary>
    Basic,

    /// <summary>Digest (RFC 7616), with MD5 or SHA-256.</summary>
    Digest,

    /// <summary>NTLM.</summary>
    Ntlm,

    /// <summary>Negotiate (RFC 4559): Kerberos, or else NTLM.</summary>
    Negotiate,
}
