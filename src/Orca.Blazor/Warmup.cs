using System.Net.WebSockets;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Blazor;

/// <summary>Runs the libraries of a circuit once without a network, so that compiling them isn't told as the first page's time.</summary>
internal static class Warmup
{
    private static readonly Lazy<Task> Once = new(() => Task.Run(RunAsync));

    private static ReadOnlySpan<byte> Html => """
        <!DOCTYPE html><html lang=en><head><base href=/><link rel=icon href=a><title>a</title><script>a</script></head><body>
        <main><nav><a href=a>a &amp; b</a></nav><!--Blazor:{"type":"server","key":{}}--><h1>a</h1><p><span>a</span><br></p><dialog></dialog>
        <form><label>a<input></label><select><option>a</select><button>b</button></form><table><tr><td>a</table><svg><path/></svg></main>
        """u8;

    /// <summary>Waits for it, as think time.</summary>
    public static async ValueTask AwaitAsync(VirtualUser user, CancellationToken ct)
    {
        if (!Once.Value.IsCompleted)
        {
            var began = user.Context.Clock.GetTimestamp();
            await Once.Value.WaitAsync(ct);
            user.PageMeter.Discount(user.Context.Clock.GetElapsedTime(began));
        }
    }

    private static async Task RunAsync()
    {
        var page = new PageSource(new("http://localhost/"), Html.ToArray());
        var top = new Markup(page.Tree.Document).Top;
        Markup.Parse("<b>a</b>", () => page.Address);
        new PageView(top, page, page.Address, lastFilled: null, new Dictionary<Node, Upload[]>()).Find("main").Clickable("b");
        JsonSerializer.Serialize<object[]>([new { text = Shown.Text(top), id = 1L, all = new[] { JsonElement.Parse("{}") } }, true]);

        var protocol = new MessagePackHubProtocol();
        protocol.GetMessageBytes(new InvocationMessage("1", "a", ["a", 1L, 1, true, null, Array.Empty<byte>()]));
        await using var hub = new HubConnectionBuilder().WithUrl(page.Address, HttpTransportType.WebSockets, options =>
        {
            options.SkipNegotiation = true;
            options.WebSocketFactory = (_, _) => new(WebSocket.CreateFromStream(new Handshake(), new()));
        }).Build();
        await hub.StartAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((Task)hub.InvokeCoreAsync<string>("a", [])).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A server that accepts SignalR's handshake in one frame, and then hangs up.</summary>
    private sealed class Handshake() : MemoryStream([0x81, 3, .. "{}\u001e"u8])
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => default;
    }
}
