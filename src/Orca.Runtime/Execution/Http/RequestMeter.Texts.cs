using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <summary>How a request and its failure are shown.</summary>
internal sealed partial class RequestMeter
{
    // The path of another host can hold a key of any form, which the name of its endpoint doesn't.
    private string Name => IsOfOtherHost
        ? $"{_request!.Method} {_request.RequestUri!.Scheme}://{EndpointTable.Name("", _request.RequestUri).TrimStart()}"
        : RequestText.Name(_request!);

    private void ShowToStartWatch(in RequestMeasurement measured) => user.Load.StartWatch.Add(
        _request!, measured.Status == 0 ? null : _response, measured.Failure?.Detail() ?? BodyText(), measured.Failure is not null);

    // Before the end of the run, only a timeout of the client or the test cancels a request. A stop's grace is one too.
    private (string Kind, string Message) Explain(Exception failure) => failure switch
    {
        OperationCanceledException when IsInterrupted => (HttpMeasurement.Interrupted, NoResponse),
        OperationCanceledException when !user.IsCut && !IsWatched && _counted is { IsSending: true, Messages: not null } =>
            (nameof(TimeoutException), "no response while the call was still sending (on user.HttpHandler, http.timeout lets it send)"),
        OperationCanceledException => (nameof(TimeoutException), NoResponse),
        _ when _response is not null && ErrorKind.From(failure) == HttpMeasurement.ResponseEnded =>
            (HttpMeasurement.ResponseEnded, "The response ended prematurely, after its headers."),
        InvalidDataException when _response is not null => (HttpMeasurement.UndecodableBody, failure.Message),
        HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } when Body is not null =>
            (HttpMeasurement.BodyTooLarge, $"The body didn't fit into the client's buffer after {Body.Bytes / (1024 * 1024)} MiB."),
        _ => (ErrorKind.From(failure), ErrorKind.GetMessage(failure)),
    };

    private RequestFailure Failure(string kind, string? message) =>
        new(kind, Name, () => message ?? BodyText(), Example);

    private string Example() => RequestText.Exchange(_request!, _response, BodyText(), _counted);

    private string BodyText() => RequestText.Body(
        _response?.Content, Body is not null ? Body.Start : ShortLength > 0 ? RequestText.StartOfLoaded(_response!.Content) : []);
}
