using System.Text;
using System.Text.Json;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>The part of a recording that a test repeats, and sentences about the rest.</summary>
internal sealed record Visit(Uri Target, List<VisitStep> Steps, List<string> Notes)
{
    /// <summary>Gets what the browser answered to the JavaScript calls of its circuits, or null if no circuit is repeated.</summary>
    public OrderedDictionary<string, JsonElement>? Answers { get; init; }

    /// <summary>Gets sentences about what the person did in a circuit that no test can.</summary>
    public List<string> Omissions { get; init; } = [];
}

/// <summary>A navigation or a script's call, with the requests that followed from it by themselves.</summary>
internal sealed class VisitStep(List<Exchange> hops, bool isPage)
{
    public List<Exchange> Hops => hops;

    public bool IsPage => isPage;

    /// <summary>Gets whether it only opens the page after the log-in again, for an iteration to begin on.</summary>
    public bool Reopens { get; init; }

    /// <summary>Gets the earlier responses to the same call, which a script repeated until it got this one.</summary>
    public List<Exchange> Polls { get; } = [];

    /// <summary>Gets what the person did, if it went through a Blazor circuit. The first hop only stands for that.</summary>
    public CircuitAction? Action { get; init; }

    /// <summary>Gets what a circuit showed afterwards, or null.</summary>
    public Renders? Renders { get; init; }

    public Exchange Request => hops[0];

    public Exchange Response => hops[^1];

    public string Content => Response.Content ?? "";

    /// <summary>Gets the response as a test will see it, if it is HTML.</summary>
    public PageSource? Html => field ??= HtmlOf(Response);

    /// <summary>Gets whether it replaces the tab's page, which a download doesn't.</summary>
    public bool ShowsPage => isPage && Response.IsHtml && Response.Status != 204;

    public static PageSource? HtmlOf(Exchange exchange) => exchange is { IsHtml: true, Content: [_, ..] content }
        ? new(new(exchange.Address.GetLeftPart(UriPartial.Query)), Encoding.UTF8.GetBytes(content), "text/html; charset=utf-8")
        : null;

    /// <summary>Returns the controls that have sent a field. In a circuit, a field has the name of its label.</summary>
    public List<Control> ControlsOf(string field, List<Control> ofPage) => Action is null
        ? ofPage.FindAll(control => control.Name == field)
        : [.. Action.Fills.Where(fill => fill.Aim.Name == field).Select(fill => fill.Control)];

    /// <summary>Returns a name for messages, without the tokens that a path can have.</summary>
    public override string ToString() => Action?.ToString() ?? $"{Request.Method} "
        + string.Join('/', Request.Route.Split(';', '?')[0].Split('/').Select(part => Shapes.IsRandom(part) ? "{id}" : part));
}
