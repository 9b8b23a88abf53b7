using System.Diagnostics;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Keeps the last request of a setup, which may send it with its own <see cref="HttpClient"/>. Thread-safe.</summary>
/// <remarks>It listens only to the events about the ends of requests, so .NET starts no activity, and adds no header.</remarks>
internal sealed class SetUpWatch : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string ResponseEvent = "System.Net.Http.Response";
    private const string ExceptionEvent = "System.Net.Http.Exception";

    private static readonly AsyncLocal<SetUpWatch?> Flow = new();

    private readonly IDisposable _listeners;
    private IDisposable? _events;
    private volatile Sent? _last;

    public SetUpWatch() => _listeners = DiagnosticListener.AllListeners.Subscribe(this);

    /// <summary>Runs a setup. Only the requests of its asynchronous flow are kept.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> setUp)
    {
        Flow.Value = this;
        return await setUp();
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public async Task RunAsync(Func<Task> setUp)
    {
        Flow.Value = this;
        await setUp();
    }

    /// <summary>Keeps a request if the caller runs in a setup.</summary>
    public static void Keep(HttpRequestMessage request, HttpResponseMessage response)
    {
        if (Flow.Value is { } watch)
        {
            // The body of an error is kept as the setup reads it. Any other may be a long stream.
            response.Content = (int)response.StatusCode >= 400 ? new CountingContent(response.Content) : response.Content;
            watch._last = new(request, response, null);
        }
    }

    /// <summary>Returns the last request, or null.</summary>
    public SeenRequest? Show(SecretMask mask, bool withDetail)
    {
        if (_last is not var (request, response, error))
        {
            return null;
        }

        using var secrets = HideSecrets();
        var body = response?.Content is CountingContent read ? RequestText.Body(read, read.Start) : "";
        return RequestText.Show(request, response, error ?? body, mask, withDetail);
    }

    /// <summary>Hides the credentials of the last request in what this thread masks. An exception can quote them.</summary>
    public SecretScope HideSecrets() => _last is { } last ? new(() => last.Secrets) : default;

    public void Dispose()
    {
        _listeners.Dispose();
        _events?.Dispose();
        _last = null;
    }

    void IObserver<DiagnosticListener>.OnNext(DiagnosticListener value)
    {
        if (value.Name == "HttpHandlerDiagnosticListener")
        {
            _events = value.Subscribe(this, name => name is ResponseEvent or ExceptionEvent && Flow.Value == this);
        }
    }

    void IObserver<KeyValuePair<string, object?>>.OnNext(KeyValuePair<string, object?> value)
    {
        if (Flow.Value != this)
        {
            return;
        }

        if (value.Key == ExceptionEvent && Read("Request") is HttpRequestMessage failed && Read("Exception") is Exception error)
        {
            _last = new(failed, null, error.Message);
        }
        else if (value.Key == ResponseEvent && Read("Response") is HttpResponseMessage { RequestMessage: { } request } response)
        {
            Keep(request, response);
        }

        object? Read(string property) => value.Value?.GetType().GetProperty(property)?.GetValue(value.Value);
    }

    public void OnCompleted()
    {
        // Nothing follows from the end of a listener.
    }

    public void OnError(Exception error)
    {
        // Listeners never call it.
    }

    private sealed record Sent(HttpRequestMessage Request, HttpResponseMessage? Response, string? Error)
    {
        // The setup disposes the request's body before it fails.
        public HashSet<string> Secrets { get; } = FindSecrets(Request);

        private static HashSet<string> FindSecrets(HttpRequestMessage request)
        {
            var secrets = new RequestSecrets(withCookies: true);
            secrets.AddRequest(request.RequestUri!, request.Headers, request.Content);
            return secrets.Found;
        }
    }
}
