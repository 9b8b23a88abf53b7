using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Connections;
using Orca.Execution.Users;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Http;

/// <summary>Remembered chains against .NET's own validation, in real handshakes.</summary>
public sealed class KnownChainsTests
{
    private const string Accepted = "accepted";

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();

    public KnownChainsTests() => Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems keep .NET's validation.");

    [Flags]
    public enum Fault
    {
        None = 0,
        LeafExpired = 1,
        IssuerExpired = 2,
        RootExpired = 4,
        LeafNotYetValid = 8,
        IssuerNotYetValid = 16,
        RootNotYetValid = 32,
        UnknownRoot = 64,
        MissingIssuer = 128,
        WrongName = 256,
        WrongUsage = 512,
        LeafAsIssuer = 1024,
        NameConstraint = 2048,
    }

    public static TheoryData<Fault> Faults { get; } = [.. Enum.GetValues<Fault>()];

    [Theory]
    [MemberData(nameof(Faults))]
    public Task Validate_OneFault_AgreesWithDotNet(Fault fault) => CompareAsync(fault);

    [Fact]
    [Trait("Duration", "Slow")]
    public Task Validate_SeveralFaults_AgreesWithDotNet() => Seeds.EachAsync(0, Seeds.Count(few: 30, many: 1_000), seed =>
    {
        var random = new Random(seed);
        return CompareAsync(random.GetItems(Enum.GetValues<Fault>(), 3).Aggregate((all, one) => all | one));
    });

    [Fact]
    public async Task Validate_ServerChangesAfterASuccess_ValidatesAgain()
    {
        var (valid, other) = (new Chain(Fault.None), new Chain(Fault.None));
        var options = Remembering(new(valid.Trust(), TimeProvider.System));

        Assert.Equal(Accepted, await ShakeHandsAsync(valid.Serve(), options));

        Assert.EndsWith("PartialChain", await ShakeHandsAsync(other.Serve(), options), StringComparison.Ordinal);
        Assert.EndsWith("PartialChain", await ShakeHandsAsync(valid.Serve(withIssuer: false), options), StringComparison.Ordinal);
        options.TargetHost = "other.test";
        Assert.EndsWith("NameMismatch", await ShakeHandsAsync(valid.Serve(), options), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_ChainIsKnown_DoesNotBuildItAgain()
    {
        var chain = new Chain(Fault.None);
        var trust = chain.Trust();
        var options = Remembering(new(trust, TimeProvider.System));
        Assert.Equal(Accepted, await ShakeHandsAsync(chain.Serve(), options));

        // From now on, building a chain fails.
        trust.CustomTrustStore.Clear();

        Assert.Equal(Accepted, await ShakeHandsAsync(chain.Serve(), options));
        Assert.NotEqual(Accepted, await ShakeHandsAsync(chain.Serve(), Remembering(new(trust, TimeProvider.System))));
    }

    [Theory]
    [InlineData(23, Accepted)]
    [InlineData(25, "NotTimeValid")]
    [InlineData(-25, "NotTimeValid")]
    public async Task Validate_TimePassesAfterASuccess_RefusesOutsideTheShortestValidity(int hours, string result)
    {
        var (chain, clock) = (new Chain(Fault.None), new FakeTimeProvider(Now));
        var options = Remembering(new(chain.Trust(), clock));
        Assert.Equal(Accepted, await ShakeHandsAsync(chain.Serve(), options));

        clock.AdjustTime(Now.AddHours(hours));

        Assert.EndsWith(result, await ShakeHandsAsync(chain.Serve(), options), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_ScenariosWithDifferentTrust_ShareNothing()
    {
        using var folder = new TempFolder();
        var chain = new Chain(Fault.None);
        folder.Write("root.pem", chain.Root.ExportCertificatePem());
        folder.Write("other.pem", new Chain(Fault.None).Root.ExportCertificatePem());
        var server = chain.Serve();
        List<bool> results = [];

        foreach (var trust in (string[])["root.pem", HttpSettings.TrustAny, "other.pem", HttpSettings.TrustMachine])
        {
            Assert.True(TlsFiles.Read(new() { Trust = trust }, folder.Path, password: null).TryGet(out var options, out _));
            options.TargetHost = "shop.test";
            results.Add(await ShakeHandsAsync(server, options) == Accepted);
        }

        Assert.Equal([true, true, false, false], results);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Validate_ANewLeafEachTime_KeepsABoundedNumber()
    {
        var chain = new Chain(Fault.None);
        var known = new KnownChains(chain.Trust(), TimeProvider.System);
        using var built = new X509Chain { ChainPolicy = { ExtraStore = { chain.Issuer } } };

        for (var i = 0; i <= KnownChains.MostChains; i++)
        {
            using var leaf = chain.CreateLeaf();
            Assert.True(known.Validate(this, leaf, built, SslPolicyErrors.RemoteCertificateChainErrors));
        }

        Assert.InRange(known.Count, 1, KnownChains.MostChains);
    }

    private static async Task CompareAsync(Fault fault)
    {
        var chain = new Chain(fault);
        var server = chain.Serve(withIssuer: !fault.HasFlag(Fault.MissingIssuer));
        var known = new KnownChains(chain.Trust(), TimeProvider.System);

        var expected = await ShakeHandsAsync(server, new() { TargetHost = "shop.test", CertificateChainPolicy = chain.Trust() });

        Assert.Equal((fault, fault == Fault.None), (fault, expected == Accepted));
        Assert.Equal((fault, expected), (fault, await ShakeHandsAsync(server, Remembering(known))));
        Assert.Equal((fault, expected), (fault, await ShakeHandsAsync(server, Remembering(known))));
        Assert.Equal((fault & ~Fault.WrongName) == Fault.None ? 1 : 0, known.Count);
    }

    private static SslClientAuthenticationOptions Remembering(KnownChains known)
    {
        var options = new SslClientAuthenticationOptions { TargetHost = "shop.test" };
        KnownChains.Replace(options, known.Validate);
        return options;
    }

    private static async Task<string> ShakeHandsAsync(SslStreamCertificateContext certificate, SslClientAuthenticationOptions options)
    {
        var ct = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var tcp = new TcpClient { NoDelay = true };
        await tcp.ConnectAsync((IPEndPoint)listener.LocalEndpoint, ct);
        await using var server = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(ct), ownsSocket: true));
        await using var client = new SslStream(tcp.GetStream());
        var serving = server.AuthenticateAsServerAsync(new() { ServerCertificateContext = certificate, AllowTlsResume = false }, ct);
        try
        {
            await client.AuthenticateAsClientAsync(options, ct);
            return Accepted;
        }
        catch (AuthenticationException e)
        {
            // .NET 11 wraps the reason, and Orca shows the inner one.
            return ErrorKind.GetMessage(e);
        }
        finally
        {
            tcp.Close();
            await Task.WhenAny(serving);
        }
    }

    /// <summary>A root, an issuer that is valid for the shortest time, and a leaf for shop.test.</summary>
    private sealed class Chain
    {
        // The DER of name constraints that permit only the DNS name other.test.
        private static readonly byte[] OnlyOther = [0x30, 0x10, 0xA0, 0x0E, 0x30, 0x0C, 0x82, 0x0A, .. "other.test"u8];

        private readonly Fault _fault;
        private readonly X509Certificate2 _leaf;

        public Chain(Fault fault)
        {
            _fault = fault;
            Root = Create(null, Fault.RootExpired, Fault.RootNotYetValid, days: 3, new X509BasicConstraintsExtension(true, false, 0, true));
            X509Extension[] constraints = fault.HasFlag(Fault.NameConstraint) ? [new("2.5.29.30", OnlyOther, critical: true)] : [];
            var authority = new X509BasicConstraintsExtension(!fault.HasFlag(Fault.LeafAsIssuer), false, 0, true);
            Issuer = Create(Root, Fault.IssuerExpired, Fault.IssuerNotYetValid, days: 1, [authority, .. constraints]);
            _leaf = CreateLeaf();
        }

        public X509Certificate2 Root { get; }

        public X509Certificate2 Issuer { get; }

        public X509ChainPolicy Trust() => new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { _fault.HasFlag(Fault.UnknownRoot) ? new Chain(Fault.None).Root : Root },
        };

        public SslStreamCertificateContext Serve(bool withIssuer = true) =>
            SslStreamCertificateContext.Create(_leaf, withIssuer ? [Issuer] : [], offline: true);

        public X509Certificate2 CreateLeaf()
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(_fault.HasFlag(Fault.WrongName) ? "wrong.test" : "shop.test");
            var purpose = new Oid(_fault.HasFlag(Fault.WrongUsage) ? "1.3.6.1.5.5.7.3.2" : "1.3.6.1.5.5.7.3.1");
            var usage = new X509EnhancedKeyUsageExtension([purpose], critical: false);
            return Create(Issuer, Fault.LeafExpired, Fault.LeafNotYetValid, days: 2, names.Build(), usage);
        }

        private X509Certificate2 Create(X509Certificate2? issuer, Fault expired, Fault early, int days, params X509Extension[] extensions)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest($"CN={Guid.NewGuid()}", key, HashAlgorithmName.SHA256);
            Array.ForEach(extensions, request.CertificateExtensions.Add);
            var middle = Now.AddDays(_fault.HasFlag(expired) ? -10 : _fault.HasFlag(early) ? 10 : 0);
            var signer = X509SignatureGenerator.CreateForECDsa(issuer?.GetECDsaPrivateKey() ?? key);
            using var signed = request.Create(
                issuer?.SubjectName ?? request.SubjectName, signer, middle.AddDays(-days), middle.AddDays(days), [1, 2, 3]);
            return signed.CopyWithPrivateKey(key);
        }
    }
}
