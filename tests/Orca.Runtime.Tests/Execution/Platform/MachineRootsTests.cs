using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

public sealed class MachineRootsTests
{
    [Fact]
    public void Keep_AfterAValidation_StopsTheWatchByWhichDotNetReloads()
    {
        using var key = ECDsa.Create();
        var now = TimeProvider.System.GetUtcNow();
        using var leaf = new CertificateRequest("CN=leaf", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
        using var chain = new X509Chain { ChainPolicy = { RevocationMode = X509RevocationMode.NoCheck } };
        Assert.False(chain.Build(leaf));
        Assert.Equal(OperatingSystem.IsLinux() ? true : null, MachineRoots.Age?.IsRunning);

        MachineRoots.Keep();

        Assert.False(chain.Build(leaf));
        Assert.Equal(OperatingSystem.IsLinux() ? TimeSpan.Zero : null, MachineRoots.Age?.Elapsed);
    }
}
