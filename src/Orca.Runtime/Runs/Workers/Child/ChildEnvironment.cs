using System.Collections.Immutable;
using System.IO.Enumeration;

namespace Orca.Runs.Workers.Child;

/// <summary>Selects the drone's environment variables that a child process gets: those that most programs need, and those that the drone allows. Any other could be a secret.</summary>
/// <param name="Patterns">Additional names, with <c>*</c> and <c>?</c>.</param>
internal sealed record ChildEnvironment(ImmutableArray<string> Patterns)
{
    private static readonly string[] DefaultPatterns =
    [
        // User and machine.
        "PATH", "PATHEXT", "HOME", "HOMEDRIVE", "HOMEPATH", "USER", "LOGNAME", "USERNAME", "USERPROFILE", "USERDOMAIN", "HOSTNAME", "COMPUTERNAME",
        "TMPDIR", "TMP", "TEMP", "XDG_*", "APPDATA", "LOCALAPPDATA", "PROGRAMDATA", "PROGRAMFILES*", "PROGRAMW6432", "COMMONPROGRAM*", "ALLUSERSPROFILE",
        "PUBLIC", "SYSTEMROOT", "SYSTEMDRIVE", "WINDIR", "COMSPEC", "OS", "NUMBER_OF_PROCESSORS", "PROCESSOR_*",

        // Language and time.
        "LANG", "LANGUAGE", "LC_*", "TZ", "TZDIR",

        // The runtime and the libraries below it.
        "DOTNET_*", "COMPLUS_*", "CLR_ICU_VERSION_OVERRIDE", "LD_LIBRARY_PATH", "LD_PRELOAD", "DYLD_*", "MALLOC_*", "GLIBC_TUNABLES",

        // Proxies and certificates.
        "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "SSL_CERT_FILE", "SSL_CERT_DIR", "OPENSSL_CONF", "KRB5_CONFIG",
    ];

    /// <summary>Only the variables that most programs need.</summary>
    public static ChildEnvironment Default { get; } = new([]);

    /// <summary>Removes all other variables.</summary>
    public void Restrict(IDictionary<string, string?> environment)
    {
        foreach (var name in environment.Keys.Where(name => !Passes(name)).ToList())
        {
            environment.Remove(name);
        }
    }

    // A name with two underscores is configuration of the drone, even if it matches a default pattern: DOTNET_Orca__Redis__Password.
    public bool Passes(string name) =>
        (!name.Contains("__", StringComparison.Ordinal) && DefaultPatterns.Any(pattern => Matches(pattern, name))) || Patterns.Any(pattern => Matches(pattern, name));

    private static bool Matches(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: true);
}
