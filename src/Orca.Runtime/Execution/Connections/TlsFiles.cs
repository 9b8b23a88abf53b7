using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orca.Plans;

namespace Orca.Execution.Connections;

/// <summary>Reads the trusted authorities and the client certificate that a plan names.</summary>
internal static class TlsFiles
{
    /// <summary>The parameter with the password of the client certificate. As a parameter, it can be a secret.</summary>
    public const string PasswordParameter = "certificatePassword";

    public static Outcome<SslClientAuthenticationOptions> Read(HttpSettings settings, string dataFolder, string? password)
    {
        var options = new SslClientAuthenticationOptions { AllowTlsResume = settings.TlsResumption };
        try
        {
            Trust(options, settings.Trust, dataFolder);
        }
        catch (Exception e) when (IsUnreadable(e))
        {
            return new Problem($"The plan trusts the certificates in data/{settings.Trust}, but this file can't be read: {e.Message}")
            {
                Advice = "Put a PEM or DER file into the folder 'data' beside the test.",
            };
        }

        try
        {
            if (settings.Certificate is { } file)
            {
                options.ClientCertificateContext = ReadClient(Path.Combine(dataFolder, file), Path.Combine(dataFolder, settings.CertificateKey ?? file), password);
            }
        }
        catch (Exception e) when (IsUnreadable(e))
        {
            return new Problem($"The client certificate '{settings.Certificate}' can't be read: {e.Message}")
            {
                Advice = $"Put a PEM or PKCS #12 file into the folder 'data' beside the test. Name a separate key in http.certificateKey, and a password in the parameter '{PasswordParameter}'.",
            };
        }

        return options;
    }

    private static bool IsUnreadable(Exception e) => e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;

    private static void Trust(SslClientAuthenticationOptions options, string trust, string dataFolder)
    {
        if (trust == HttpSettings.TrustAny)
        {
            options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        }
        else if (trust != HttpSettings.TrustMachine)
        {
            options.CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(ReadAuthorities(Path.Combine(dataFolder, trust)));
        }

        if (OperatingSystem.IsLinux())
        {
            var policy = options.CertificateChainPolicy ?? new() { RevocationMode = X509RevocationMode.NoCheck };
            var validate = options.RemoteCertificateValidationCallback ?? new KnownChains(policy, TimeProvider.System).Validate;
            KnownChains.Replace(options, validate);
        }
    }

    private static X509Certificate2Collection ReadAuthorities(string file)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(file);
        try
        {
            return authorities.Count > 0 ? authorities : [X509CertificateLoader.LoadCertificateFromFile(file)];
        }
        catch (CryptographicException)
        {
            throw new CryptographicException("It has no certificate.");
        }
    }

    // One password serves all scenarios of a plan, so the key itself says whether it needs one.
    private static X509Certificate2 ReadPem(string file, string keyFile, string? password)
    {
        var key = File.ReadAllText(keyFile);
        if (key.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            throw new CryptographicException("Its key has OpenSSL's older encryption. Convert it with 'openssl pkcs8 -topk8'.");
        }

        if (!key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal))
        {
            return X509Certificate2.CreateFromPemFile(file, keyFile);
        }

        return password is null
            ? throw new CryptographicException("Its key has a password.")
            : X509Certificate2.CreateFromEncryptedPemFile(file, password, keyFile);
    }

    private static SslStreamCertificateContext ReadClient(string file, string keyFile, string? password)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(file);
        if (chain.Count == 0)
        {
            chain = X509CertificateLoader.LoadPkcs12CollectionFromFile(file, password);
        }
        else
        {
            using var pem = ReadPem(file, keyFile, password);

            // On Windows, TLS can't use a key that was read from PEM.
            chain[0] = X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), null);
        }

        var own = chain.FirstOrDefault(certificate => certificate.HasPrivateKey) ?? throw new CryptographicException("The file has no private key.");
        return SslStreamCertificateContext.Create(own, chain, offline: true);
    }
}
