using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;

namespace Orca.Execution.Logins;

/// <summary>Keeps and sends the cookies of one user by RFC 6265, sections 5.3 and 5.4. Thread-safe.</summary>
/// <remarks>
/// <see cref="CookieContainer"/> follows older rules: it splits values at commas, and rejects common dates.
/// Unlike a browser, this jar ignores <c>SameSite</c>, and doesn't use the Public Suffix List.
/// </remarks>
internal sealed class CookieJar(TimeProvider time, Uri target) : UserCookies
{
    public const int MaxPerDomain = 180;
    public const int MaxCookies = 3000;

    private readonly Lock _lock = new();

    // In the order of the header: longer paths first, then older cookies.
    private ImmutableArray<Entry> _entries = [];
    private ImmutableArray<Entry> _saved = [];
    private object? _savedCache;
    private object? _savedStorage;
    private long _changes;

    /// <summary>Gets or sets the visitor's cache of assets, which is immutable, and ends with its cookies.</summary>
    public object? Cache { get; set; }

    /// <summary>Gets or sets the visitor's local storage, of which the same holds.</summary>
    public object? Storage { get; set; }

    public IEnumerable<StoredCookie> All => _entries.Select(entry => entry.Cookie);

    /// <summary>Returns text as UTF-8, with one character for each byte.</summary>
    public static string ToBytes(string text) => Ascii.IsValid(text) ? text : Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    /// <summary>Keeps the cookie of a <c>Set-Cookie</c> header. Returns why it is ignored, or null.</summary>
    public string? Keep(string header, Uri address)
    {
        if (SetCookie.Parse(header, address, time.GetUtcNow(), out var reason) is { } cookie)
        {
            Add(cookie);
        }

        return reason;
    }

    /// <summary>Adds the cookies of a container, and remembers them for <see cref="Restore"/>.</summary>
    public void BeginWith(CookieContainer container)
    {
        foreach (Cookie cookie in container.GetAllCookies())
        {
            Add(new(ToBytes(cookie.Name), ToBytes(cookie.Value), cookie.Domain.TrimStart('.').ToLowerInvariant(), cookie.Path)
            {
                IsHostOnly = !cookie.Domain.StartsWith('.'),
                IsSecure = cookie.Secure,
                Expires = cookie.Expires == DateTime.MinValue ? DateTimeOffset.MaxValue : cookie.Expires.ToUniversalTime(),
            });
        }

        Save();
    }

    /// <summary>Returns the <c>Cookie</c> header for an address, or null.</summary>
    public string? HeaderFor(Uri address)
    {
        var now = time.GetUtcNow();
        var header = new DefaultInterpolatedStringHandler(0, 0, CultureInfo.InvariantCulture, stackalloc char[256]);
        foreach (var (cookie, _) in _entries)
        {
            if (cookie.Expires > now && cookie.IsFor(address))
            {
                header.AppendLiteral(header.Text.IsEmpty ? "" : "; ");
                header.AppendLiteral(cookie.Name);
                header.AppendLiteral("=");
                header.AppendLiteral(cookie.Value);
            }
        }

        return header.Text.IsEmpty ? null : header.ToStringAndClear();
    }

    /// <summary>Remembers the cookies for <see cref="Restore"/>.</summary>
    public void Save() => (_saved, _savedCache, _savedStorage) = (_entries, Cache, Storage);

    public void Restore()
    {
        lock (_lock)
        {
            (_entries, Cache, Storage) = (_saved, _savedCache, _savedStorage);
        }
    }

    public override string? Get(string name, Uri? address = null)
    {
        var (key, now, absolute) = (ToBytes(name), time.GetUtcNow(), address is null ? null : new Uri(target, address));
        var found = _entries.Select(entry => entry.Cookie).FirstOrDefault(cookie => cookie.Name == key && cookie.Expires > now && (absolute is null || cookie.IsFor(absolute)));
        return found is null ? null : Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(found.Value));
    }

    public override void Set(string name, string value, Uri? address = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(value);
        if (name.Contains('=', StringComparison.Ordinal) || (name + value).Any(c => c == ';' || char.IsControl(c)))
        {
            throw new ArgumentException("A cookie can't contain ';' or control characters, and its name can't contain '='. Encode them, as with Uri.EscapeDataString.");
        }

        var host = address is null ? target : new Uri(target, address);
        if (host == Origins.NoTarget)
        {
            throw new ArgumentException("The plan names no target, so pass the address that the cookie is for.", nameof(address));
        }

        var cookie = new StoredCookie(ToBytes(name), ToBytes(value), host.IdnHost, "/") { IsHostOnly = true, Expires = DateTimeOffset.MaxValue };
        RemoveAll(other => other.Name == cookie.Name && other.IsForHost(host));
        Add(cookie);
    }

    public override void Remove(string name) => RemoveAll(cookie => cookie.Name == ToBytes(name));

    public override void Clear()
    {
        RemoveAll(static _ => true);
        (Cache, Storage) = (null, null);
    }

    private void RemoveAll(Func<StoredCookie, bool> matches)
    {
        lock (_lock)
        {
            _entries = _entries.RemoveAll(entry => matches(entry.Cookie));
        }
    }

    private void Add(StoredCookie cookie)
    {
        var now = time.GetUtcNow();
        lock (_lock)
        {
            var entries = _entries.ToList();
            var same = entries.FindIndex(entry => (entry.Cookie.Name, entry.Cookie.Domain, entry.Cookie.Path) == (cookie.Name, cookie.Domain, cookie.Path) && entry.Cookie.Expires > now);
            if (same >= 0)
            {
                entries[same] = new(cookie, ++_changes);
            }
            else
            {
                entries.Insert(entries.FindLastIndex(entry => entry.Cookie.Path.Length >= cookie.Path.Length) + 1, new(cookie, ++_changes));
            }

            entries.RemoveAll(entry => entry.Cookie.Expires <= now);
            if (entries.Count > MaxPerDomain && entries.FindAll(entry => entry.Cookie.Domain == cookie.Domain) is { Count: > MaxPerDomain } ofDomain)
            {
                entries.Remove(ofDomain.MinBy(entry => entry.Change));
            }
            else if (entries.Count > MaxCookies)
            {
                entries.Remove(entries.MinBy(entry => entry.Change));
            }

            _entries = [.. entries];
        }
    }

    private readonly record struct Entry(StoredCookie Cookie, long Change);
}
