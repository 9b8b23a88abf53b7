using Orca.Measurement;

namespace Orca.Execution.Http;

/// <content>Follows a request through its redirects. Orca's client and .NET's both send the same message again for each.</content>
internal sealed partial class RequestMeter
{
    private static readonly HttpRequestOptionsKey<Redirects> Chain = new("Orca.Redirects");

    /// <summary>Notes a response. Returns whether it is a redirect too many.</summary>
    private bool FollowRedirects(int status, int endpoint)
    {
        var request = _request!;
        if (status is >= 300 and < 400 && HttpRedirect.Destination(request.RequestUri!, _response!) is not null)
        {
            var first = FindRedirects() ?? new(request.RequestUri!, request.Method == HttpMethod.Get, Count: 0)
            {
                Endpoint = IsOfOtherHost || _owner.Part != MeasuredPart.Measured ? null : endpoint,
                IsExpected = _expected.ContainsRedirect(status),
            };
            http.HasRedirects = true;
            request.Options.Set(Chain, first with { Count = first.Count + 1 });
            return first.Count == HttpExchange.MaxRedirects;
        }

        if (FindRedirects() is { } ended)
        {
            request.Options.Set(Chain, null!);
            NoteLoginPage(ended, request.RequestUri!);
        }

        return false;
    }

    // Looking at the options of a request allocates.
    private Redirects? FindRedirects() => http.HasRedirects && _request!.Options.TryGetValue(Chain, out var chain) ? chain : null;

    private void NoteLoginPage(Redirects first, Uri reached)
    {
        if (!_response!.IsSuccessStatusCode || _request is UserRequest { IsAsset: true })
        {
            return;
        }

        // Orca.Pages decides by the page itself.
        if (_request is UserRequest { OnRedirect: not null })
        {
            http.Pages.LastRedirects = first;
        }
        else if (LoginAddresses.IsOfSession(reached) && LoginAddresses.WasSentToLogin(first.Address, reached, isPathEnough: first.IsGet))
        {
            http.Pages.RedirectedToLogin(first, reached);
        }
    }
}

/// <summary>The request with which some redirects began, and their number.</summary>
internal sealed record Redirects(Uri Address, bool IsGet, int Count)
{
    /// <summary>Gets the number of its endpoint, or null if it isn't among the measured ones.</summary>
    public int? Endpoint { get; init; }

    public bool IsExpected { get; init; }
}
