using System.Globalization;
using Orca.Measurement;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>Draws the responses of requests, in the colors of their statuses.</summary>
internal static class RequestsPart
{
    public static bool HasAny(RunReport report) => RequestText.OfSteps(report).Any();

    /// <summary>Lists how often each status, and each error without a response, occurred.</summary>
    public static Trusted ListResponses(IEnumerable<HttpStatistics> all) => new(string.Concat(
        from some in RequestText.CountResponses(all)
        select $"<span class=\"code {Class(some.Kind)}{Shade(some.Kind)}\"><b>{Figures.Count(some.Count)}</b> × {Markup.Escape(some.Kind)}</span>"));

    /// <summary>Draws the shares of the responses as a bar, above their list.</summary>
    public static Trusted DrawResponses(HttpStatistics http)
    {
        var bar = string.Concat(RequestText.CountResponses([http]).Select(some =>
            string.Create(CultureInfo.InvariantCulture, $"<i class=\"{Class(some.Kind)}{Shade(some.Kind)}\" style=\"flex:{some.Count}\"></i>")));
        return new($"<span class=\"codes\" aria-hidden=\"true\">{bar}</span>{ListResponses([http]).Markup}");
    }

    // Statuses of one class, such as 200, 201, and 204, differ in their shade.
    private static string Shade(string kind) => kind switch
    {
        [>= '1' and <= '5', _, '1' or '3' or '9'] => " lighter",
        [>= '1' and <= '5', _, not '0'] => " darker",
        _ => "",
    };

    /// <summary>The class of a status, from c1 to c5, or c0 without a response.</summary>
    private static string Class(string kind) =>
        kind == GrpcStatus.Prefix + GrpcStatus.NameOf(0) ? "c2" : HttpMeasurement.IsRejection(kind) ? "c4" : kind is [>= '1' and <= '5', _, _] ? $"c{kind[0]}" : "c0";
}
