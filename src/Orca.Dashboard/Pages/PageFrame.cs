using System.Text;
using Microsoft.AspNetCore.Http;
using Orca.Analysis.Experiments;
using Orca.Dashboard.Access;
using Orca.Hosting.Leaders;
using Orca.Outputs.Files.Page;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes what surrounds each page. Styles and scripts are inline, so a page still works after its server has ended.</summary>
internal sealed class PageFrame(Visit visit, string title)
{
    private static readonly string Style = string.Join('\n', ReadAssets(".css").Prepend(PageAssets.Style + ExperimentPage.Style));
    private static readonly string Script = PageAssets.CreateScript(ReadAssets(".js"));

    /// <summary>Gets the content security policy, which allows only the dashboard's script, and no connection to others.</summary>
    public static string Policy { get; } =
        $"default-src 'none'; script-src '{PageAssets.Hash(Script)}'; style-src 'unsafe-inline'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>Gets the page's name in the bar at the top.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the color of the tab's icon, by its name in the style sheet.</summary>
    public string Ink { get; init; } = "accent";

    /// <summary>Gets the ID of the run that the page follows.</summary>
    public string? Run { get; init; }

    /// <summary>Gets the data of the charts.</summary>
    public Dictionary<string, string> Blocks { get; init; } = [];

    /// <summary>Returns the markup that <paramref name="write"/> adds.</summary>
    public static Trusted Part(Action<Markup> write)
    {
        var part = new Markup();
        write(part);
        return new(part.ToString());
    }

    /// <summary>Says why a page lacks something, if it does.</summary>
    public static void WriteProblem(Problem? problem, Markup page)
    {
        if (problem is not null)
        {
            page.Add($"<p id=\"missing\" role=\"status\">{problem.What}</p>");
        }
    }

    public IResult Show(Action<Markup> writeContent, int status = StatusCodes.Status200OK)
    {
        var page = new Markup();
        page.Add($"""
            <!doctype html>
            <html lang="en" data-theme="light">
            <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <link rel="icon" id="icon" href="data:,"><title>{title}</title><style>{new Trusted(Style)}</style></head>
            <body data-root="{visit.Root}" data-ink="{Ink}"{Trusted.If(Run is not null, $" data-run=\"{Markup.Escape(Run ?? "")}\"")}>
            <a class="skip" href="#content">Skip to the content</a>
            <header class="bar"><span class="mark">{new Trusted(Icons.Orca)}<span>Orca</span></span>
            <nav aria-label="Dashboard">{Trusted.If(visit.HasHome, $"<a href=\"{Markup.Escape(visit.Root)}\">Runs</a>")}<span{Trusted.If(Name is null, " hidden")}>{Name}</span></nav>
            {Part(WriteUser)}{Part(WriteBackLink)}<button id="theme" type="button" aria-pressed="false">Dark</button>
            {Trusted.If(visit.MayStart, """<button class="primary" type="button" data-opens="start">Start a run</button>""")}</header>
            <main id="content">{Part(writeContent)}</main>
            {(visit.MayStart ? Part(dialog => StartDialog.Write(visit, dialog)) : Trusted.None)}{Trusted.If(visit.MayOperate && Run is not null, RunPage.StopDialog)}
            {Trusted.If(visit.MayDelete, DeleteDialog.Html)}
            """);
        foreach (var (id, text) in Blocks)
        {
            // A block can come from a file. Escapes would break its base64, and only a tag could end it.
            var base64 = new Trusted(text.Replace("<", "", StringComparison.Ordinal));
            page.Add($"<script type=\"text/plain\" id=\"block-{id}\">{base64}</script>");
        }

        page.Add($"<script>{new Trusted(Script)}</script></body></html>");
        return TypedResults.Text(page.ToString(), "text/html", Encoding.UTF8, status);
    }

    private void WriteUser(Markup page)
    {
        if (RunGate.NameOf(visit.Context.User) is { } name)
        {
            page.Add($"<small id=\"user\" title=\"Signed in as {name}\">{name}</small>");
        }
    }

    private void WriteBackLink(Markup page)
    {
        if (!string.IsNullOrEmpty(visit.BackLink))
        {
            page.Add($"<a class=\"button\" href=\"{visit.BackLink}\">Back to site</a>");
        }
    }

    private static IEnumerable<string> ReadAssets(string extension)
    {
        var assembly = typeof(PageFrame).Assembly;
        foreach (var name in assembly.GetManifestResourceNames().Where(name => name.EndsWith(extension, StringComparison.Ordinal)).Order(StringComparer.Ordinal))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            yield return reader.ReadToEnd().ReplaceLineEndings("\n");
        }
    }
}
