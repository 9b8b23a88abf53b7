using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orca.Execution.Connections;
using Orca.TestKit;

namespace Orca.Tests.Execution.Http;

public sealed class TlsFilesTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _certificate;

    public TlsFilesTests()
    {
        var now = TimeProvider.System.GetUtcNow();
        _certificate = new CertificateRequest("CN=ann", _key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _key.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("")]
    [InlineData("<html>Sign in</html>")]
    [InlineData("key")]
    public void Read_TrustedFileWithoutACertificate_IsRefusedByName(string text)
    {
        _folder.Write("root.cer", text == "key" ? _key.ExportPkcs8PrivateKeyPem() : text);

        var problem = Workshop.OnlyProblem(TlsFiles.Read(new() { Trust = "root.cer" }, _folder.Path, password: null));

        Assert.EndsWith("data/root.cer, but this file can't be read: It has no certificate.", problem.What);
    }

    [Theory]
    [InlineData(false, null, null)]
    [InlineData(false, "of another scenario", null)]
    [InlineData(true, "right", null)]
    [InlineData(true, null, "Its key has a password.")]
    public void Read_PemKey_UsesThePasswordOnlyIfItIsEncrypted(bool isEncrypted, string? password, string? refusal)
    {
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        var key = isEncrypted ? _key.ExportEncryptedPkcs8PrivateKeyPem("right", encryption) : _key.ExportPkcs8PrivateKeyPem();
        _folder.Write("ann.pem", $"{_certificate.ExportCertificatePem()}\n{key}");

        var outcome = TlsFiles.Read(new() { Certificate = "ann.pem" }, _folder.Path, password);

        Assert.Equal(refusal, outcome.Problems.FirstOrDefault()?.What.Split(": ")[^1]);
    }

    [Fact]
    public void Read_KeyWithTheOlderEncryption_SaysHowToConvertIt()
    {
        const string Headers = "KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00000000000000000000000000000000\n\n";
        _folder.Write("ann.pem", $"{_certificate.ExportCertificatePem()}\n{_key.ExportECPrivateKeyPem().Replace("KEY-----\n", Headers)}");

        var problem = Workshop.OnlyProblem(TlsFiles.Read(new() { Certificate = "ann.pem" }, _folder.Path, "right"));

        Assert.Contains("openssl pkcs8 -topk8", problem.What);
    }
}
