using Microsoft.AspNetCore.Http;

namespace Orca.Tests.Witnessed;

/// <summary>A page with all kinds of assets and caching, and what Chromium requests for it.</summary>
internal static class AssetCase
{
    private const string Html = """
        <!doctype html><base href="/a/">
        <link rel="stylesheet" href="fresh.css?v=1&amp;w=2"><LINK REL=StyleSheet HREF=etag.css>
        <link rel=stylesheet href=print.css media=print>
        <link rel=stylesheet href=off.css disabled><link rel=canonical href=canonical><link rel=preload as=image href=preload.gif>
        <script src="fresh.js"></script><script type=module src=etag.js></script><script nomodule src=old.js></script>
        <script type=text/template src=template.js><img src=script.gif></script><!-- <img src=comment.gif> -->
        <body><img src=modified.gif><img src="./modified.gif"><img src=heuristic.gif><img src=nostore.gif><img src=expires.gif>
        <img src=expired.gif><img src=aged.gif><img src=missing.gif><img src=moved.gif><img src=found.gif><img src=""><img src="data:,">
        <img src=plain.gif srcset="double.gif 2x"><img src=unused.gif srcset="s.gif 400w, m.gif 800w, l.gif 1600w" sizes="50vw">
        <picture><source media="(max-width: 600px)" srcset=phone.gif><source srcset=desk.gif><img src=fallback.gif></picture>
        <template><img src=template.gif></template><textarea><img src=textarea.gif></textarea><img hidden src=hidden.gif alt="a > b">
        <input type=image src=button.gif><video poster=poster.gif></video><img loading=lazy src=lazy.gif>
        <noscript><img src=noscript.gif><meta http-equiv=refresh content="0;url=/a/enable-scripts"></noscript>
        """;

    private const string Date = "Wed, 01 Jan 2020 00:00:00 GMT";

    private static readonly byte[] Pixel = Convert.FromBase64String("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7");

    private static readonly string[] Always =
    [
        "aged.gif", "button.gif", "desk.gif", "expired.gif", "found.gif", "hidden.gif", "lazy.gif", "m.gif", "missing.gif", "nostore.gif",
        "plain.gif", "poster.gif", "preload.gif", "print.css",
    ];

    public static string[] FirstVisit { get; } =
    [
        .. Always, "etag.css", "etag.js", "modified.gif", "expires.gif", "heuristic.gif", "moved.gif",
        "fresh.css?v=1&w=2", "fresh.js", "fresh.gif?moved", "fresh.gif?found",
    ];

    public static string[] SecondVisit { get; } = [.. Always, "etag.css \"1\"", "etag.js \"1\"", $"modified.gif {Date}"];

    /// <summary>Checks the assets in the log, with their validators, and empties it.</summary>
    public static void AssertLogged(IEnumerable<string> expected, Site site)
    {
        var logged = site.Log.Where(request => request.Target.StartsWith("/a/", StringComparison.Ordinal))
            .Select(request => $"{request.Target[3..]} {request.Headers.IfNoneMatch}{request.Headers.IfModifiedSince}".Trim())
            .Order().ToList();
        Assert.All(site.Log.Where(request => request.Target.StartsWith("/a/", StringComparison.Ordinal)), request => Assert.Equal(
            (request.Target.Split('?')[0][3..], Path.GetExtension(request.Target.Split('?')[0])) switch
            {
                ("etag.js", _) => "Dest=script Mode=cors Site=same-origin",
                (_, ".js") => "Dest=script Mode=no-cors Site=same-origin",
                (_, ".css") => "Dest=style Mode=no-cors Site=same-origin",
                _ => "Dest=image Mode=no-cors Site=same-origin",
            },
            FormCase.FetchOf(request)));
        site.Log.Clear();
        Assert.True(expected.Order().SequenceEqual(logged),
            $"Expected {string.Join(' ', expected.Order())}\nbut got  {string.Join(' ', logged)}");
    }

    public static Task AnswerAsync(HttpContext context)
    {
        var (path, response, headers) = (context.Request.Path.Value!, context.Response, context.Response.Headers);
        var name = Path.GetFileNameWithoutExtension(path);
        if (path == "/")
        {
            return response.WriteAsync(Html);
        }

        headers.CacheControl = name switch
        {
            "fresh" or "aged" => "max-age=3600",
            "etag" or "modified" => "no-cache",
            "nostore" => "no-store",
            _ => null,
        };
        headers.ETag = name is "etag" or "nostore" ? "\"1\"" : null;
        headers.LastModified = name is "modified" or "heuristic" ? Date : null;
        headers.Age = name == "aged" ? "3601" : null;
        headers.Expires = name switch { "expires" => "Fri, 01 Jan 2100 00:00:00 GMT", "expired" => "0", _ => null };
        headers.Location = name is "moved" or "found" ? $"fresh.gif?{name}" : null;
        response.ContentType = Path.GetExtension(path) switch { ".css" => "text/css", ".js" => "text/javascript", _ => "image/gif" };
        var isKnown = context.Request.Headers.IfNoneMatch.Count + context.Request.Headers.IfModifiedSince.Count > 0;
        response.StatusCode = name switch { "missing" => 404, "moved" => 301, "found" => 302, _ => isKnown ? 304 : 200 };
        return isKnown ? Task.CompletedTask : response.Body.WriteAsync(response.ContentType == "image/gif" ? Pixel : [32]).AsTask();
    }
}
