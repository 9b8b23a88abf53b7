using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>Recognizes the requests of htmx and Turbo, which a test sends by itself.</summary>
internal static class PageLibraries
{
    // These decide what a server answers.
    private static readonly string[] Marks = ["HX-Request", "Turbo-Frame"];

    public static bool HaveSent(VisitStep step) => step.Request.Headers.ValueOf("Accept").Contains(Turbo.StreamType)
        || Marks.Append("X-Turbo-Request-Id").Any(name => step.Request.Headers.ValueOf(name) is not "");

    /// <summary>Returns whether a recorded request came from a script as the one that a library would send.</summary>
    public static bool AreAlike(ScriptRequest script, Exchange request) =>
        request.Kind == ExchangeKind.Call && Array.TrueForAll(Marks, name => script.Header(name) == request.Headers.ValueOf(name));

    /// <summary>Makes the frames that load with a page a part of that page, so that the test doesn't request them twice.</summary>
    public static void MergeFrames(List<VisitStep> steps)
    {
        for (var at = 0; at < steps.Count; at++)
        {
            var calls = steps.Skip(at + 1).TakeWhile(step => !step.ShowsPage).Where(step => step.Request.Method == "GET" && HaveSent(step));
            if (steps[at].ShowsPage && calls.Any() && steps[at].Html is { Outline.HasWaitingFrame: true } page)
            {
                var (content, merged) = Merge(page, [.. calls]);
                steps[at].Response.Content = content;
                steps[at] = new(steps[at].Hops, isPage: true);
                steps.RemoveAll(merged.Contains);
            }
        }
    }

    private static (string Content, List<VisitStep> Merged) Merge(PageSource page, List<VisitStep> calls)
    {
        var edit = new PageEdit(page, new());
        List<VisitStep> merged = [];
        for (var isFirst = true; TurboFrames.TakeDue(edit, withLazy: isFirst) is [_, ..] due; isFirst = false)
        {
            foreach (var frame in due)
            {
                var step = calls.Except(merged)
                    .FirstOrDefault(call => call.Request.Address.IsSameAs(frame.Address) && AreAlike(frame.Script!, call.Request));
                if (step is not null && TryFill(edit, frame, step))
                {
                    merged.Add(step);
                }
            }

            edit.Commit();
        }

        return (edit.Page.Content, merged);
    }

    private static bool TryFill(PageEdit edit, Navigation frame, VisitStep step)
    {
        try
        {
            var html = step.Html ?? new(step.Response.Address, default);
            frame.Update!(edit, new(step.Response.Status, html, step.Hops.Count > 1, _ => step.Response.ContentType));
            return true;
        }
        catch (PageException)
        {
            // The browser showed an error in its place, and the test will name that.
            return false;
        }
    }
}
