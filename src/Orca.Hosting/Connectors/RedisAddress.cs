using Orca.Swarm.Redis;
using StackExchange.Redis;

namespace Orca.Hosting.Connectors;

/// <summary>Reads <c>host:port</c>, <c>redis://user:password@host:port/0</c>, <c>rediss://…</c>, or a connection string of StackExchange.Redis.</summary>
internal static class RedisAddress
{
    // An example with a password would be masked like a real one.
    private const string Advice =
        "Write host:port, redis://host:port/0, or a connection string. Set the password in Orca__Redis__Password.";

    /// <summary>Sets what an address names. Returns what is wrong with it, or null. That text repeats no part of it: any may belong to a password.</summary>
    public static string? Read(string text, RedisOptions options)
    {
        options.Endpoints.Clear();
        var items = text.Trim().Split("://", 2) is [var scheme, var rest] && scheme.ToLowerInvariant() is "redis" or "rediss"
            ? SplitUrl(rest, isTls: scheme.Length > "redis".Length)
            : text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var isAfterSetting = false;
        foreach (var item in items)
        {
            if (item.Split('=', 2) is [var key, var value])
            {
                isAfterSetting = true;
                if (!TrySet(key.Trim().ToLowerInvariant(), value, options))
                {
                    return $"has a setting that is invalid, or that Orca doesn't support. {Advice}";
                }
            }
            else if (RedisClient.ParseEndpoint(item) is null || (isAfterSetting && !item.Contains(':')))
            {
                return $"has a server that isn't written as host:port. {Advice}";
            }
            else
            {
                options.Endpoints.Add(item);
            }
        }

        // The client also turns TLS on for a named kind of server, such as 'defaults=amr'.
        if (items.LastOrDefault(IsKindOfServer) is { } kind && RedisClient.ImpliesTls(options.Endpoints, kind))
        {
            options.GivenTls ??= true;
        }

        return options.Endpoints.Count == 0 ? $"names no server. {Advice}" : null;
    }

    private static bool IsKindOfServer(string item) =>
        item.Split('=', 2) is [var key, _] && key.Trim().Equals("defaults", StringComparison.OrdinalIgnoreCase);

    // Not with Uri: generated passwords have an unescaped / or #.
    private static string[] SplitUrl(string rest, bool isTls)
    {
        var at = rest.LastIndexOf('@', Math.Min(rest.Length - 1, rest.IndexOf("password=", StringComparison.OrdinalIgnoreCase) is >= 0 and var query ? query : rest.Length));
        var (login, place) = (rest[..Math.Max(at, 0)].Split(':', 2), rest[(at + 1)..].Split('?', 2));
        var path = place[0].Split('/', 2);
        string?[] settings =
        [
            isTls ? "ssl=true" : null,
            login is [[_, ..] user, _] ? $"user={user}" : null,
            login[^1].Length > 0 ? $"password={login[^1]}" : null,
            path is [_, [_, ..] database] ? $"db={database}" : null,
            .. place.Skip(1).SelectMany(pairs => pairs.Split('&', StringSplitOptions.RemoveEmptyEntries)),
        ];
        return [.. path[0].Split(','), .. settings.OfType<string>().Select(setting => Uri.UnescapeDataString(setting))];
    }

    private static bool TrySet(string key, string value, RedisOptions options)
    {
        if (key == "password")
        {
            options.Password = value;
            return true;
        }

        try
        {
            // The client checks all its settings. Orca has its own for retries and keep-alive.
            var read = ConfigurationOptions.Parse($"{(key == "db" ? "defaultDatabase" : key)}={value}");
            options.User = read.User ?? options.User;
            options.ServiceName = read.ServiceName ?? options.ServiceName;
            options.SentinelPassword = key == "sentinelpassword" ? value : options.SentinelPassword;
            options.Database = read.DefaultDatabase ?? options.Database;
            options.GivenTls = key == "ssl" ? read.Ssl : options.GivenTls;
            options.TlsHost = key == "sslhost" ? read.SslHost : options.TlsHost;
            options.ConnectTimeout = key == "connecttimeout" ? TimeSpan.FromMilliseconds(read.ConnectTimeout) : options.ConnectTimeout;
            options.Timeout = key is "synctimeout" or "asynctimeout" ? TimeSpan.FromMilliseconds(read.AsyncTimeout) : options.Timeout;
            return key is not ("" or "sentineluser" or "proxy" or "tunnel" or "channelprefix" or ['$', ..]);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException)
        {
            return false;
        }
    }
}
