using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Connections;

namespace Orca.Tests.Execution.Connections;

public sealed class HostAddressesTests
{
    private static readonly IPAddress _one = IPAddress.Parse("10.0.0.1");
    private static readonly IPAddress _two = IPAddress.Parse("10.0.0.2");

    private readonly FakeTimeProvider _clock = new();
    private readonly List<TaskCompletionSource<IPAddress[]>> _lookups = [];
    private readonly HostAddresses _hosts;

    public HostAddressesTests() => _hosts = new(_clock, _ =>
    {
        _lookups.Add(new());
        return _lookups[^1].Task;
    });

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Get_OnlyTheSecondFamilyConnected_PutsItFirst()
    {
        var first = _hosts.GetAsync("localhost", Ct);
        _lookups[0].SetResult([IPAddress.IPv6Loopback, IPAddress.Loopback]);
        Assert.Equal([IPAddress.IPv6Loopback, IPAddress.Loopback], await first);

        _hosts.Connected("localhost", AddressFamily.InterNetwork);

        Assert.Equal([IPAddress.Loopback, IPAddress.IPv6Loopback], await _hosts.GetAsync("localhost", Ct));
    }

    [Fact]
    public async Task Get_SeveralConnections_ShareOneLookup()
    {
        var connections = Enumerable.Range(0, 3).Select(_ => _hosts.GetAsync("shop.test", Ct).AsTask()).ToList();

        Assert.Single(_lookups).SetResult([_one]);

        Assert.All(await Task.WhenAll(connections), addresses => Assert.Equal([_one], addresses));
    }

    [Fact]
    public async Task Get_LaterLookupHangs_ReturnsTheLastAnswerAtOnce()
    {
        var first = _hosts.GetAsync("shop.test", Ct);
        _lookups[0].SetResult([_one]);
        await first;
        _clock.Advance(TimeSpan.FromSeconds(2));

        var during = _hosts.GetAsync("shop.test", Ct);
        Assert.True(during.IsCompleted);
        Assert.Equal([_one], await during);

        Assert.Equal(2, _lookups.Count);
        _lookups[1].SetResult([_two]);
        Assert.Equal([_two], await _hosts.GetAsync("shop.test", Ct));
    }

    [Fact]
    public async Task Get_LookupFails_FailsOnlyWithoutAnEarlierAnswer()
    {
        var first = _hosts.GetAsync("shop.test", Ct);
        _lookups[0].SetException(new SocketException((int)SocketError.HostNotFound));
        await Assert.ThrowsAsync<SocketException>(async () => await first);

        var second = _hosts.GetAsync("shop.test", Ct);
        _lookups[1].SetResult([_one]);
        Assert.Equal([_one], await second);

        _clock.Advance(TimeSpan.FromSeconds(2));
        await _hosts.GetAsync("shop.test", Ct);
        _lookups[2].SetException(new SocketException((int)SocketError.TryAgain));
        Assert.Equal([_one], await _hosts.GetAsync("shop.test", Ct));
    }

    [Fact]
    public async Task Get_SeveralAddresses_TakesTurnsInTheFirstFamily()
    {
        var first = _hosts.GetAsync("shop.test", Ct);
        _lookups[0].SetResult([_one, _two, IPAddress.IPv6Loopback]);

        Assert.Equal([_one, _two, IPAddress.IPv6Loopback], await first);
        Assert.Equal([_two, _one, IPAddress.IPv6Loopback], await _hosts.GetAsync("shop.test", Ct));
        Assert.Equal([_one, _two, IPAddress.IPv6Loopback], await _hosts.GetAsync("shop.test", Ct));
    }
}
