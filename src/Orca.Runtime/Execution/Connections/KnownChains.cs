using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Orca.Execution.Connections;

/// <summary>Validates the certificates of servers as .NET does, but each chain only once while it is valid. Thread-safe.</summary>
/// <remarks>
/// .NET builds a chain before it asks a callback. A policy without roots ends that at once, and .NET still checks the host name.
/// Only the way of Linux is tested against .NET's own, so other systems keep that.
/// </remarks>
/// <param name="policy">The policy that .NET would use, with the trusted roots.</param>
/// <param name="clock">The clock by which certificates expire.</param>
internal sealed class KnownChains(X509ChainPolicy policy, TimeProvider clock)
{
    public const int MostChains = 1_000;

    private static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");

    private readonly ConcurrentDictionary<string, (DateTime From, DateTime To)> _valid = new(StringComparer.Ordinal);

    public int Count => _valid.Count;

    /// <summary>Gives options a callback that replaces .NET's validation of the chain.</summary>
    public static void Replace(SslClientAuthenticationOptions options, RemoteCertificateValidationCallback validate)
    {
        options.RemoteCertificateValidationCallback = validate;
        options.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
    }

    /// <exception cref="AuthenticationException">The certificate isn't valid. Returning false would hide why.</exception>
    public bool Validate(object sender, X509Certificate? certificate, X509Chain? built, SslPolicyErrors errors)
    {
        var flags = certificate is X509Certificate2 leaf && built is not null
            ? FindFaults(leaf, built.ChainPolicy.ExtraStore)
            : null;
        errors &= ~SslPolicyErrors.RemoteCertificateChainErrors;
        errors |= flags is null ? 0 : SslPolicyErrors.RemoteCertificateChainErrors;
        return errors switch
        {
            SslPolicyErrors.None when built is not null => true,
            SslPolicyErrors.RemoteCertificateChainErrors =>
                throw new AuthenticationException($"The remote certificate is invalid because of errors in the certificate chain: {flags}"),
            _ => throw new AuthenticationException($"The remote certificate is invalid according to the validation procedure: {errors}"),
        };
    }

    // The same leaf can come with other issuers, or without one that it needs.
    private static string Identify(X509Certificate2 leaf, X509Certificate2Collection sent)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var certificate in sent.Prepend(leaf))
        {
            hash.AppendData(certificate.RawDataMemory.Span);
        }

        return Convert.ToHexString(hash.GetHashAndReset());
    }

    /// <summary>Returns what is wrong with a chain, or null if it is valid.</summary>
    private X509ChainStatusFlags? FindFaults(X509Certificate2 leaf, X509Certificate2Collection sent)
    {
        var key = Identify(leaf, sent);
        var now = clock.GetUtcNow().UtcDateTime;
        if (_valid.TryGetValue(key, out var known) && known.From <= now && now < known.To)
        {
            return null;
        }

        using var chain = new X509Chain { ChainPolicy = policy.Clone() };
        chain.ChainPolicy.ApplicationPolicy.Add(ServerAuthentication);
        chain.ChainPolicy.ExtraStore.AddRange(sent);
        chain.ChainPolicy.VerificationTime = now;
        if (!chain.Build(leaf))
        {
            return chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        }

        if (_valid.Count >= MostChains)
        {
            _valid.Clear();
        }

        var links = chain.ChainElements.Select(element => element.Certificate).ToList();
        _valid[key] = (links.Max(link => link.NotBefore).ToUniversalTime(), links.Min(link => link.NotAfter).ToUniversalTime());
        return null;
    }
}
