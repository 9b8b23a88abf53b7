using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Orca.Tests.Witnessed;

/// <summary>A Blazor application with streamed pages and an enhanced form, and what Chromium requests for each click on it.</summary>
internal static partial class BlazorCase
{
    public const string Title = "é ~\nb";

    private const string Enhanced = "enhanced no-cors";
    private const string Whole = "whole navigate";
    private const string Form = "_handler=note&__RequestVerificationToken=…&Title=%C3%A9+%7E%0Ab";

    /// <summary>Gets what is clicked on the first page, a text that it leads to, and the requests.</summary>
    public static (string Click, string Text, string[] Requests)[] Visits { get; } =
    [
        ("Weather", "Sunny", [$"GET /weather {Enhanced}", "GET /sun.png other no-cors"]),
        ("Plain weather", "Sunny", [$"GET /weather {Whole}", "GET /site.js other no-cors", "GET /sun.png other no-cors"]),
        ("Moves", "Arrived", [$"GET /moves {Enhanced}", $"GET /_framework/opaque-redirect {Enhanced}", $"GET /end {Enhanced}"]),
        ("Other", "Not Blazor", [$"GET /other.html {Enhanced}", $"GET /other.html {Whole}"]),
        ("Save", "Saved é", [$"POST / {Enhanced} {Form}&do=save"]),
        ("Leave", "Arrived", [$"POST / {Enhanced} {Form}&do=leave", $"GET /_framework/opaque-redirect {Enhanced}", $"GET /end {Enhanced}"]),
    ];

    public static Task<Site> ServeAsync(string script) => Site.StartAsync(
        services => services.AddRouting().AddRazorComponents().Services.AddDataProtection().UseEphemeralDataProtectionProvider(),
        app =>
        {
            app.UseRouting();
            app.UseAntiforgery();
            app.MapGet("/_framework/blazor.web.js", () => TypedResults.Text(script, "text/javascript"));
            app.MapGet("/other.html", () => TypedResults.Text("Not Blazor", "text/html"));
            app.MapGet("/site.js", () => TypedResults.Text("", "text/javascript"));
            app.MapRazorComponents<App>();
        });

    public static string[] Logged(Site site) =>
    [
        .. from request in FormCase.Requests(site)
           where !request.Target.EndsWith("blazor.web.js", StringComparison.Ordinal)
           let accept = $"{request.Headers.Accept}"
           let kind = accept == "text/html; blazor-enhanced-nav=on" ? "enhanced" : accept.Contains("xhtml") ? "whole" : "other"
           let body = Token().Replace(request.Body, "…")
           select $"{request.Method} {request.Target.Split('?')[0]} {kind} {request.Headers["Sec-Fetch-Mode"]} {body}".Trim(),
    ];

    [GeneratedRegex("(?<=Token=)[^&]+")]
    private static partial Regex Token();
}

public sealed class App : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.AddMarkupContent(0, "<!doctype html><html><head><base href=/><script src=site.js></script></head><body>");
        builder.OpenComponent<Router>(1);
        builder.AddComponentParameter(2, nameof(Router.AppAssembly), typeof(App).Assembly);
        builder.AddComponentParameter(3, nameof(Router.NotFoundPage), typeof(EndPage));
        builder.AddComponentParameter(4, nameof(Router.Found), (RenderFragment<RouteData>)(route => inner =>
        {
            inner.OpenComponent<RouteView>(0);
            inner.AddComponentParameter(1, nameof(RouteView.RouteData), route);
            inner.CloseComponent();
        }));
        builder.CloseComponent();
        builder.AddMarkupContent(5, "<script src=_framework/blazor.web.js></script></body></html>");
    }
}

[Route("/end")]
public sealed class EndPage : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, "Arrived");
}

[Route("/")]
[StreamRendering]
public sealed class HomePage(NavigationManager navigation) : ComponentBase
{
    private string _result = "";

    [CascadingParameter]
    public HttpContext Context { get; set; } = null!;

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.AddMarkupContent(0, """
            <a href=weather>Weather</a> <p data-enhance-nav=false><a href=weather>Plain weather</a></p> <a href=moves>Moves</a>
            <a href=other.html>Other</a> <a href=throws>Throws</a> <a href=lacks>Lacks</a>
            """);
        builder.OpenElement(1, "form");
        builder.AddAttribute(2, "method", "post");
        builder.AddAttribute(3, "data-enhance", "");
        builder.AddAttribute(4, "onsubmit", EventCallback.Factory.Create(this, SaveAsync));
        builder.AddNamedEvent("onsubmit", "note");
        builder.AddMarkupContent(5, "<button name=do value=save>Save</button><button name=do value=leave>Leave</button>");
        builder.OpenComponent<AntiforgeryToken>(6);
        builder.CloseComponent();
        builder.AddMarkupContent(7, "<textarea id=title name=Title></textarea>");
        builder.CloseElement();
        builder.AddContent(8, _result);
    }

    private async Task SaveAsync()
    {
        await Streamed.UntilSentAsync(Context);
        _result = $"Saved {Context.Request.Form["Title"]}";
        if (Context.Request.Form["do"] == "leave")
        {
            navigation.NavigateTo("end");
        }
    }
}

[Route("/weather")]
[Route("/moves")]
[Route("/throws")]
[Route("/lacks")]
[StreamRendering]
public sealed class Streamed(NavigationManager navigation) : ComponentBase
{
    private string _html = "Loading";

    [CascadingParameter]
    public HttpContext Context { get; set; } = null!;

    public static async Task UntilSentAsync(HttpContext context)
    {
        do
        {
            await Task.Delay(10, context.RequestAborted);
        }
        while (!context.Response.HasStarted);
    }

    protected override async Task OnInitializedAsync()
    {
        await UntilSentAsync(Context);
        switch (Context.Request.Path.Value)
        {
            case "/moves":
                navigation.NavigateTo("end");
                break;
            case "/throws":
                throw new InvalidOperationException("The query failed.");
            case "/lacks":
                navigation.NotFound();
                break;
            default:
                _html = "Cloudy";
                StateHasChanged();
                await Task.Yield();
                _html = "<template><b>Not shown</b></template><img src=sun.png><a href=end>Sunny</a>";
                break;
        }
    }

    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddMarkupContent(0, _html);
}
