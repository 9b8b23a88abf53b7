using System.Net.Http.Headers;
using System.Text;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Adds the headers that a test didn't set: those of the plan, the usual ones, and credentials from addresses. Thread-safe.</summary>
internal sealed class RequestHeaders
{
    private readonly (string Name, string Value, bool IsForTarget)[] _defaults;
    private readonly HashSet<string> _secret;
    private readonly Uri? _target;
    private readonly bool _compression;
    private readonly bool _logsIn;
    private readonly string? _proxyAuthorization;

    public RequestHeaders(HttpSettings settings, RunPlan plan, Uri? proxy, IReadOnlyDictionary<string, string> secrets)
    {
        var target = plan.Target;
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase) { ["User-Agent"] = $"Orca/{OrcaVersion.Number}", ["Accept"] = "*/*" };
        foreach (var (name, value) in settings.Headers)
        {
            headers[name] = value;
        }

        var replaced = settings.Headers.Where(one => target is not null && plan.ReplacedSecrets.Contains(one.Value));
        _secret = new(settings.CredentialHeaders.Concat(replaced.Select(header => header.Key)), StringComparer.OrdinalIgnoreCase);
        _logsIn = settings.Auth is not null;
        foreach (var (name, secret) in settings.SecretHeaders)
        {
            // A secret from a file often ends with a line break.
            headers[name] = secrets[secret].ReplaceLineEndings(" ").Trim();
        }

        _defaults = [.. headers.Where(header => header.Value.Length > 0).Select(header =>
            (header.Key, header.Value, target is not null && IsOnlyForTarget(header.Key)))];
        (_target, _compression, _proxyAuthorization) = (target, settings.Compression, proxy?.Scheme is "http" or "https" ? Basic(proxy) : null);
    }

    /// <summary>Adds the headers of a new request. Its redirects inherit them.</summary>
    public void AddDefaults(HttpRequestMessage request)
    {
        var headers = request.Headers;
        var hasOwn = headers.NonValidated.Count > 0;
        foreach (var (name, value, isForTarget) in _defaults)
        {
            if ((hasOwn && headers.NonValidated.Contains(name)) || (isForTarget && !Origins.AreSame(request.RequestUri!, _target!)))
            {
                continue;
            }

            if (!headers.TryAddWithoutValidation(name, value) && request.Content?.Headers is { } ofBody && !ofBody.NonValidated.Contains(name))
            {
                ofBody.TryAddWithoutValidation(name, value);
            }
        }

        if (!headers.NonValidated.Contains("Accept-Encoding"))
        {
            // Without this header, servers may compress. A range of a compressed body can't be decoded.
            headers.TryAddWithoutValidation("Accept-Encoding", _compression && !headers.NonValidated.Contains("Range") ? DecodingStream.Accepted : "identity");
        }
    }

    /// <summary>Removes the plan's credentials from a request that a redirect has led away from the target.</summary>
    public void Redirected(HttpRequestMessage request, Uri from)
    {
        if (_secret.Count == 0 || !Origins.AreSame(from, _target!) || Origins.AreSame(request.RequestUri!, _target!))
        {
            return;
        }

        foreach (var name in _secret)
        {
            HttpHeaders? headers = request.Headers.NonValidated.Contains(name) ? request.Headers : request.Content?.Headers;
            if (headers?.NonValidated.Contains(name) == true)
            {
                headers.Remove(name);
            }
        }
    }

    /// <summary>Adds the credentials for the address that a request has now.</summary>
    public void AddCredentials(HttpRequestMessage request)
    {
        // Basic would give away a password that the plan's log-in protects.
        if (!_logsIn || !Origins.AreSame(request.RequestUri!, _target!))
        {
            AddMissing(request, "Authorization", Basic(request.RequestUri!));
        }

        // .NET would wait for a 407, and so send each request twice. In a tunnel, the header would reach the target.
        if (_proxyAuthorization is not null && request.RequestUri!.Scheme == Uri.UriSchemeHttp && request.Version.Major == 1)
        {
            AddMissing(request, "Proxy-Authorization", _proxyAuthorization);
        }
    }

    private bool IsOnlyForTarget(string header) => HttpRedirect.IsForOneOrigin(header) || _secret.Contains(header);

    private static void AddMissing(HttpRequestMessage request, string name, string? value)
    {
        if (value is not null && !request.Headers.NonValidated.Contains(name))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }
    }

    private static string? Basic(Uri address) => Origins.CredentialsOf(address) is { } credentials
        ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.UserName}:{credentials.Password}"))}"
        : null;
}
