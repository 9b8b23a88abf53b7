using System.Text.RegularExpressions;
using System.Web;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>The second stage: keeps the pages and calls of the application, each with its redirects.</summary>
internal static partial class Selector
{
    public const int MaxSteps = 1_000;

    // How many other requests can begin between a redirect and the request that follows it.
    private const int MaxBetweenHops = 100;

    public static Outcome<Visit> Select(Recording recording, Uri? wanted)
    {
        if (recording.Exchanges.Count > 0 && recording.Exchanges.TrueForAll(exchange => exchange.Status <= 0))
        {
            return new Problem("The recording has requests, but no responses, which Orca needs to write a test.")
            {
                Advice = "Record the visit with 'orca record' while the application runs, or write the requests in a .http file.",
            };
        }

        var requests = recording.Exchanges.FindAll(exchange => !IsAsset(exchange));
        var assets = recording.Exchanges.Count - requests.Count;
        var preflights = requests.RemoveAll(IsPreflight);
        requests.RemoveAll(Gaps.IsOfStream);
        var steps = Chain(requests);
        var failed = steps.RemoveAll(HasFailed);
        if (steps.Count == 0)
        {
            return new Problem("The recording has no page or call that succeeded.")
            {
                Advice = "Check that the application runs, and begin to record before you open it.",
            };
        }

        var target = Hosts.FindTarget(steps, wanted);
        var own = Hosts.FindOwn(steps, target);
        var foreign = steps.Select(step => step.Request.Address).Where(address => !own.Contains(address.Origin())).ToList();
        steps.RemoveAll(step => !own.Contains(step.Request.Address.Origin()));
        var prefetches = steps.RemoveAll(Prefetches.FindUnopened(steps, recording).Contains);
        PageLibraries.MergeFrames(steps);
        var cached = steps.RemoveAll(step => !step.IsPage && step.Request.IsCached);
        var repeats = steps.RemoveAll(Polling.FindRepeats(steps).Contains);
        if (steps.Count is 0 or > MaxSteps)
        {
            return new Problem($"The recording has {steps.Count} pages and calls, but a test takes 1 to {MaxSteps}.")
            {
                Advice = "Record one task for each test.",
            };
        }

        (int Count, string What)[] leftOut =
        [
            (assets, "asset"), (preflights, "preflight"), (failed, "failed request"),
            (prefetches, "prefetched page"), (cached, "cached call"), (repeats, "repeated call"),
        ];
        var parts = leftOut.Where(part => part.Count > 0).Select(part => Sentences.Count(part.Count, part.What)).ToList();
        if (foreign.Count > 0)
        {
            parts.Add($"{Sentences.Count(foreign.Count, "request")} to {Sentences.List(foreign.Select(address => address.Authority))}");
        }

        var others = steps.SelectMany(step => step.Hops).Select(hop => hop.Address.Origin()).Except([target.Origin()]);
        return new Visit(target, steps, [.. Sentences.Listing("Left out", parts), .. Sentences.Listing("Also sends to", others)]);
    }

    private static bool IsAsset(Exchange exchange) => exchange.Kind == ExchangeKind.Asset
        || (exchange is { Kind: ExchangeKind.Call, Method: "GET" } && HarReader.AssetPath().IsMatch(exchange.Address.AbsolutePath));

    private static bool IsPreflight(Exchange exchange) => exchange.Method == "OPTIONS"
        && (exchange.Headers.ValueOf("Access-Control-Request-Method") is not "" || string.IsNullOrEmpty(exchange.Content));

    // Some applications show their log-in form, or a page that doesn't exist yet, with an error status.
    private static bool HasFailed(VisitStep step) => step.Response.Status is < 200 or >= 400
        && step is not { IsPage: true, Request.Writes: false, Response.Status: 401 or 403 or 404, Html.Outline.HasForm: true };

    private static List<VisitStep> Chain(List<Exchange> requests)
    {
        List<VisitStep> steps = [];
        HashSet<Exchange> taken = [];
        foreach (var (index, first) in requests.Index().Where(each => !taken.Contains(each.Item)))
        {
            List<Exchange> hops = [first];
            var later = requests.Skip(index + 1).Take(MaxBetweenHops).Where(each => each.Status > 0 && !taken.Contains(each));
            while (NextAddress(hops[^1], first.Kind) is { } next && later.FirstOrDefault(each => each.Address.IsSameAs(next)) is { } hop)
            {
                taken.Add(hop);
                hops.Add(hop);
            }

            var isPage = first.Kind == ExchangeKind.Page || IsEnhancedNavigation(first, hops[^1]);
            steps.Add(new(hops, isPage && !IsFrame(first, steps.FindLast(step => step.ShowsPage)?.Html)));
        }

        return steps;
    }

    public static bool IsSameAs(this Uri address, Uri other) => address.HasOriginOf(other)
        && BytesOf(address.PathAndQuery.Split('#')[0]).SequenceEqual(BytesOf(other.PathAndQuery));

    // An address can be in any charset.
    private static byte[] BytesOf(string address) => HttpUtility.UrlDecodeToBytes(address.TrimEnd('?'));

    private static Uri? NextAddress(Exchange last, ExchangeKind kind)
    {
        if (kind != ExchangeKind.Page || VisitStep.HtmlOf(last) is not { } page)
        {
            return last.RedirectsTo;
        }

        return (Actions.PostItself(page) ?? Tab.Refresh(page, last.ResponseHeaders.ValuesOf("Refresh").FirstOrDefault()))?.Address;
    }

    // Without Sec-Fetch-Dest, the request of a frame looks like that of a tab.
    private static bool IsFrame(Exchange request, PageSource? page) => !request.Writes && page?.Contains("<iframe"u8) == true
        && page.Tree.Document.QuerySelectorAll("iframe").Any(
            frame => frame.GetAttribute("src") is [not '#', ..] source && page.Resolve(source)?.IsSameAs(request.Address) == true);

    // Some frameworks fetch the whole page that a link or a form leads to. A frame asks as a browser does, with 'Upgrade-…',
    // and one of Turbo can get a whole page, of which it shows only a part.
    private static bool IsEnhancedNavigation(Exchange request, Exchange response) =>
        request.Headers.ValueOf("Accept").Contains("text/html") && WholePage().IsMatch(response.Content ?? "")
        && request.Headers.ValueOf("X-Requested-With") is "" && request.Headers.ValueOf("Upgrade-Insecure-Requests") is ""
        && request.Headers.ValueOf("Turbo-Frame") is "";

    [GeneratedRegex(@"^\s*<(!doctype|html)", Shapes.AnyCase)]
    private static partial Regex WholePage();
}
