using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Orca.Compare.Tools;

/// <summary>A root, an issuer, and a certificate for localhost, with keys as public authorities use them.</summary>
internal sealed record Chain(bool IsRsa)
{
    /// <summary>The settings of nginx with which each tool uses the same key exchange, and makes a full handshake.</summary>
    public const string Settings = "ssl_protocols TLSv1.2; ssl_ecdh_curve X25519:prime256v1; ssl_prefer_server_ciphers on; "
        + "ssl_session_tickets off; ssl_session_cache off;";

    /// <summary>What makes a tool in the server's folder trust the root, beside the machine's.</summary>
    /// <remarks>A system's openssl.cnf can make each handshake create a key of another group, even if the server never uses it.</remarks>
    public const string Trusting = "env SSL_CERT_FILE=roots.pem OPENSSL_CONF=/dev/null";

    public async Task WriteAsync(string folder)
    {
        using var root = Create("root", IsRsa ? 4096 : 384, issuer: null);
        using var issuer = Create("issuer", IsRsa ? 2048 : 384, root);
        using var leaf = Create("localhost", IsRsa ? 2048 : 256, issuer);
        using var key = IsRsa ? (AsymmetricAlgorithm)leaf.GetRSAPrivateKey()! : leaf.GetECDsaPrivateKey()!;
        var machine = await File.ReadAllTextAsync("/etc/ssl/certs/ca-certificates.crt");
        await File.WriteAllTextAsync($"{folder}/key.pem", key.ExportPkcs8PrivateKeyPem());
        await File.WriteAllLinesAsync($"{folder}/cert.pem", [leaf.ExportCertificatePem(), issuer.ExportCertificatePem()]);
        await File.WriteAllLinesAsync($"{folder}/roots.pem", [machine, root.ExportCertificatePem()]);
    }

    private X509Certificate2 Create(string name, int bits, X509Certificate2? issuer)
    {
        using var rsa = IsRsa ? RSA.Create(bits) : null;
        using var ecdsa = IsRsa ? null : ECDsa.Create(bits == 384 ? ECCurve.NamedCurves.nistP384 : ECCurve.NamedCurves.nistP256);
        CertificateRequest request = IsRsa
            ? new($"CN={name}", rsa!, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new($"CN={name}", ecdsa!, HashAlgorithmName.SHA384);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(
            name == "localhost" ? names.Build() : X509BasicConstraintsExtension.CreateForCertificateAuthority());
        if (issuer is null)
        {
            var now = TimeProvider.System.GetUtcNow();
            return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        }

        using var signed = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return IsRsa ? signed.CopyWithPrivateKey(rsa!) : signed.CopyWithPrivateKey(ecdsa!);
    }
}
