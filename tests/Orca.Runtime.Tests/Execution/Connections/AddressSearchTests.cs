using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Connections;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Connections;

public sealed class AddressSearchTests
{
    private static readonly IPAddress[] Localhost = [IPAddress.IPv6Loopback, IPAddress.Loopback];

    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource<Attempt> _six = new();
    private readonly TaskCompletionSource<Attempt> _four = new();
    private readonly TaskCompletionSource _fourTried = new();
    private readonly AddressSearch _search;
    private bool _canCancel = true;

    public AddressSearchTests() => _search = new(_clock, (address, ct) =>
    {
        var isFour = address.AddressFamily == AddressFamily.InterNetwork;
        _ = isFour && _fourTried.TrySetResult();
        return new((isFour ? _four : _six).Task.WaitAsync(_canCancel ? ct : default));
    });

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Race_FirstFamilyDoesNotAnswer_ConnectsWithTheOtherAfterTheHeadStart()
    {
        var race = _search.RaceAsync(Localhost, Ct);
        _four.SetResult(new(Stream.Null));
        Assert.False(_fourTried.Task.IsCompleted);

        _clock.Advance(AddressSearch.HeadStart);

        Assert.Equal(AddressFamily.InterNetwork, (await race).Family);
    }

    [Fact]
    public async Task Race_FirstFamilyConnectsInTime_NeverTriesTheOther()
    {
        var race = _search.RaceAsync(Localhost, Ct);
        _six.SetResult(new(Stream.Null));

        Assert.Equal((AddressFamily.InterNetworkV6, false), ((await race).Family, _fourTried.Task.IsCompleted));
    }

    [Fact]
    public async Task Race_OtherFamilyIsRefused_WaitsForTheFirst()
    {
        var race = _search.RaceAsync(Localhost, Ct);
        _four.SetResult(Attempt.Refused(new((int)SocketError.ConnectionRefused)));
        _clock.Advance(AddressSearch.HeadStart);
        await _fourTried.Task;

        _six.SetResult(new(Stream.Null));

        Assert.Equal(AddressFamily.InterNetworkV6, (await race).Family);
    }

    [Fact]
    public async Task Race_BothConnect_ClosesOne()
    {
        _canCancel = false;
        var (six, four) = (new MemoryStream(), new MemoryStream());
        var race = _search.RaceAsync(Localhost, Ct);
        _clock.Advance(AddressSearch.HeadStart);
        await _fourTried.Task;

        _four.SetResult(new(four));
        _six.SetResult(new(six));

        Assert.Equal((six, true, false), ((await race).Stream, six.CanRead, four.CanRead));
    }

    [Theory]
    [InlineData(SocketError.NetworkUnreachable, SocketError.ConnectionRefused)]
    [InlineData(SocketError.TooManyOpenSockets, SocketError.TooManyOpenSockets)]
    public async Task Race_BothFail_ReturnsALimitOfTheDroneOrTheLastError(SocketError first, SocketError expected)
    {
        _six.SetResult(Attempt.Refused(new((int)first)));
        _four.SetResult(Attempt.Refused(new((int)SocketError.ConnectionRefused)));

        Assert.Equal(expected, (await _search.RaceAsync(Localhost, Ct)).Refusal?.SocketErrorCode);
        Assert.Equal(expected, (await _search.InTurnAsync(Localhost, Ct)).Refusal?.SocketErrorCode);
    }
}
