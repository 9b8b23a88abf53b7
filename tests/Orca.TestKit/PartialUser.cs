using System.Net.WebSockets;

namespace Orca.TestKit;

/// <summary>The base of a user without an engine. It has no services, logins, cookies, or streams.</summary>
public abstract class PartialUser : VirtualUser
{
    public override IServiceProvider Services => throw new NotSupportedException();

    public override HttpMessageHandler HttpHandler => throw new NotSupportedException();

    public override UserCookies Cookies => throw new NotSupportedException();

    public override PageMeter PageMeter => throw new NotSupportedException();

    public override void Expect(params int[] statuses) => throw new NotSupportedException();

    public override void Expect(params string[] statuses) => throw new NotSupportedException();

    public override void UseAccount(string name, string password) => throw new NotSupportedException();

    public override ValueTask UseTokenAsync(
        Func<VirtualUser, CancellationToken, ValueTask<(string Token, TimeSpan? Lifetime)>> getToken, CancellationToken ct) =>
        throw new NotSupportedException();

    public override void NameNextRequest(string endpoint) => throw new NotSupportedException();

    public override void Restart() => throw new NotSupportedException();

    public override Task<UserSocket> ConnectWebSocketAsync(
        string address, Action<ClientWebSocketOptions>? configure, CancellationToken ct) =>
        throw new NotSupportedException();

    public override StreamMeter OpenStream(string name, IAsyncDisposable? connection = null) => throw new NotSupportedException();

    public override string Stamp(string channel) => throw new NotSupportedException();

    public override void Withdraw(string stamp) => throw new NotSupportedException();

    public override void Received(string? message) => throw new NotSupportedException();

    // No report names the rows.
    protected override void NoteRow(int row, string? file)
    {
    }
}
