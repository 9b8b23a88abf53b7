using System.Globalization;
using Orca.Execution.Platform;
using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <content>The handlers through which clients send as the user.</content>
internal sealed partial class UserHttp
{
    /// <summary>Sends a synchronous request on the way of all others, so that it is measured like them.</summary>
    private abstract class UserHandler : HttpMessageHandler
    {
        protected sealed override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken ct) =>
            Blocking.Wait(SendAsync(request, ct));
    }

    /// <summary>Measures what the test's handlers send, including requests that they create.</summary>
    private sealed class InnermostHandler(UserHttp http) : UserHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            var (step, endpoint) = request.Options.TryGetValue(Route, out var route) ? route : (http._user.CurrentStep, null);
            return http.MeasureAsync(request, step, endpoint, isDirect: false, ct);
        }
    }

    /// <summary>Sends the requests of the test's own clients, which don't know the user's timeout.</summary>
    private sealed class TimeoutHandler(UserHttp http) : UserHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ct);
            var timeout = http.Client.Timeout;
            using var limit = http._user.Context.Clock.CreateTimer(Expire, (request, either), timeout, Timeout.InfiniteTimeSpan);
            try
            {
                return await http.SendAsync(request, step: null, isDirect: false, either.Token);
            }
            catch (OperationCanceledException) when (either.IsCancellationRequested && !ct.IsCancellationRequested)
            {
                var message = string.Create(CultureInfo.InvariantCulture, $"The request got no response within {timeout.TotalSeconds} s.");
                throw new TaskCanceledException(message, new TimeoutException());
            }
        }

        private static void Expire(object? state)
        {
            var (request, either) = ((HttpRequestMessage, CancellationTokenSource))state!;
            try
            {
                // A gRPC client that streams gets its response only after its last message.
                if (request.Content is not CountingContent { IsSending: true, Headers.ContentType.MediaType: "application/grpc" })
                {
                    either.Cancel();
                }
            }
            catch (ObjectDisposedException)
            {
                // The response has just come.
            }
        }
    }

    private sealed class CarrierHandler(UserHttp http) : UserHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            request.Options.Set(Carrier, true);
            return http.SendAsync(request, step: null, isDirect: false, ct);
        }
    }

    /// <summary>Sends the requests of one client. The connections belong to the user, so disposing the client leaves them open.</summary>
    private sealed class ClientHandler(UserHttp http, UserStep? step) : UserHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            http._user.Load.Http.NoteLostPath(request);
            if (http._user.Load.Http.Settings.DiscardBodies)
            {
                request.Options.Set(HttpExchange.DiscardsBody, true);
            }

            if (step is not null)
            {
                AddDefaultHeaders(request);
            }

            return http.SendAsync(request, step, isDirect: true, ct);
        }

        private void AddDefaultHeaders(HttpRequestMessage request)
        {
            foreach (var (name, values) in http.Client.DefaultRequestHeaders.NonValidated)
            {
                if (!request.Headers.NonValidated.Contains(name))
                {
                    request.Headers.TryAddWithoutValidation(name, values);
                }
            }
        }
    }
}
