using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Orca.TestKit;

namespace Orca.Tests.Witnessed;

/// <summary>A page, what a user does on it, and what Chromium has sent for that. Without a click, the user presses Enter.</summary>
internal sealed partial record FormCase(int Seed, string Html, string Charset, bool HasCharsetHeader, Typed[] Fills, string? Click)
{
    public static readonly string Record = Repository.PathOf("tests/Orca.Pages.Tests/Witnessed/forms.jsonl");
    public static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public string Sent { get; init; } = "";

    public string Address => $"/forms/{Seed}/page?from=a%20b";

    public static async Task<Site> ServeAsync(IReadOnlyList<FormCase> cases)
    {
        Site site = null!;
        return site = await Site.StartAsync(async context =>
        {
            var (path, response) = (context.Request.Path.Value!.Split('/'), context.Response);
            response.Headers.CacheControl = "no-store";
            if (path is ["", "redirect", var status, var where])
            {
                response.StatusCode = int.Parse(status, CultureInfo.InvariantCulture);
                response.Headers.Location = where == "away" ? $"{site.OtherOrigin}/redirect/307/back" : $"{site.Origin}/end";
                response.Headers.Location = where == "near" ? "../../end" : response.Headers.Location;
            }
            else if (path is ["", "forms", var seed, "page"] && Requests(site).Count() == 1)
            {
                var page = cases.First(each => $"{each.Seed}" == seed);
                var encoding = CodePagesEncodingProvider.Instance.GetEncoding(page.Charset) ?? Encoding.GetEncoding(page.Charset);
                response.ContentType = page.HasCharsetHeader ? $"text/html; charset={page.Charset}" : "text/html";
                await response.Body.WriteAsync(encoding.GetBytes(page.Html.Replace("OTHER", site.OtherOrigin)));
            }
            else
            {
                response.StatusCode = StatusCodes.Status204NoContent;
            }
        });
    }

    public static IEnumerable<Received> Requests(Site site) => site.Log.Where(request => request.Target != "/favicon.ico");

    /// <summary>Returns the requests after the page, without what differs from run to run.</summary>
    public static string SentTo(Site site)
    {
        var text = string.Concat(Requests(site).Skip(1).Select(request =>
            $"{request.Method} http://{request.Headers.Host}{request.Target}\n"
            + $"{FetchOf(request)}\n"
            + $"Origin: {request.Headers.Origin}\nReferer: {request.Headers.Referer}\n{request.Headers.ContentType}\n{request.Body}\n"));
        return Boundary().Replace(text, "BOUNDARY").Replace(site.Origin, "SITE").Replace(site.OtherOrigin, "OTHER");
    }

    public static string FetchOf(Received request) => string.Join(
        ' ', request.Headers.Where(header => header.Key.StartsWith("Sec-Fetch-", StringComparison.Ordinal))
            .Select(header => $"{header.Key[10..]}={header.Value}").Order(StringComparer.Ordinal));

    /// <summary>Does each case with Orca, and describes those in which it sends something else.</summary>
    public static async Task<List<string>> FindDifferencesAsync(IReadOnlyList<FormCase> cases)
    {
        await using var site = await ServeAsync(cases);
        List<string> differences = [];
        await site.VisitAsync(async (page, ct) =>
        {
            foreach (var each in cases)
            {
                site.Log.Clear();
                await page.GotoAsync(each.Address, ct);
                await each.ActAsync(page, ct);
                if (SentTo(site) is var sent && sent != each.Sent)
                {
                    differences.Add(JsonSerializer.Serialize(new { Orca = sent, Chromium = each }, Json));
                }
            }
        });
        return differences;
    }

    // A control can be disabled or in no form. Orca then throws, and a browser does nothing.
    private static bool Try(Action fill)
    {
        try
        {
            fill();
            return true;
        }
        catch (PageException)
        {
            return false;
        }
    }

    private async Task ActAsync(WebPage page, CancellationToken ct)
    {
        var (isFilled, sending) = (false, Task.CompletedTask);
        foreach (var (id, values, isFile) in Fills)
        {
            isFilled = Try(() => _ = isFile ? page.SetInputFile(id, values[0], "a\nb"u8.ToArray(), "text/csv") : page.Fill(id, values));
        }

        if (Click is not null || isFilled)
        {
            Try(() => sending = Click is null ? page.SubmitAsync(ct) : page.ClickAsync(Click, ct));
        }

        await sending;
    }

    [GeneratedRegex("----WebKitFormBoundary[0-9A-Za-z]{16}")]
    private static partial Regex Boundary();
}

internal sealed record Typed(string Id, string[] Values, bool IsFile = false);
