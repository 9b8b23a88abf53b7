using System.Net;
using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <summary>Shows a meter one request that another client sends. It changes no byte, and reads nothing that the client doesn't.</summary>
internal sealed class OtherRequest : IMeteredRequest
{
    private readonly HttpRequestMessage _request;
    private readonly UserHttp _http;
    private readonly CountingContent? _counted;

    public OtherRequest(SimulatedUser user, HttpRequestMessage request)
    {
        _request = request;
        _http = user.OwnHttp;
        Meter = new(user, _http) { IsWatched = true };
        Meter.Open(request, user.CurrentStep, endpoint: null, CancellationToken.None);
        if (request.Content is { Headers.ContentLength: null } content and not CountingContent)
        {
            request.Content = _counted = new(content);
        }

        Meter.Prepared();
        Meter.Begin();
        _http.Add(Meter);
    }

    public RequestMeter Meter { get; }

    public Exception? Error { get; set; }

    /// <summary>Takes the response's headers. Without a response and an <see cref="Error"/>, the request was canceled.</summary>
    public void Returned(HttpResponseMessage? response)
    {
        if (response is null)
        {
            Meter.Failed(Error ?? new OperationCanceledException());
            Close();
        }
        else
        {
            Meter.Answered(response);
            Meter.Returned();
            WatchBody(response);
        }

        // The client may look at its content again.
        if (_counted is { Messages: null } && _request.Content == _counted)
        {
            _request.Content = _counted.Inner;
        }
    }

    public void BodyEnded()
    {
        Meter.Ended();
        _http.RemoveUnread(Meter);
    }

    private void WatchBody(HttpResponseMessage response)
    {
        var isUpgrade = response.StatusCode == HttpStatusCode.SwitchingProtocols || _request.Method == HttpMethod.Connect;
        var isEmpty = HttpExchange.HasNoBody(_request, response) || Meter.IsTrailersOnly
            || (response.Content.Headers.ContentLength == 0 && !Meter.ChecksGraphQl);

        // The body of a redirect is never read.
        if (isUpgrade ? Meter.Messages is null : isEmpty || HttpRedirect.Destination(_request.RequestUri!, response) is not null)
        {
            Meter.Messages?.Ended();
            Meter.Ended();
            Close();
            return;
        }

        var body = Meter.WrapBody(encodings: []);
        _http.AddUnread(Meter);
        body.HandOver(this);
        Meter.HandedOver();
    }

    private void Close()
    {
        _http.Remove(Meter);
        Meter.Close();
    }
}
