using System.Text;
using AngleSharp.Dom;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>The links and forms that blazor.web.js fetches itself, so that the browser keeps its document.</summary>
internal static class BlazorEnhancement
{
    public static bool Takes(PageSource page, IElement link, Uri address) =>
        page.Outline.HasBlazorWeb && link.LocalName == "a" && IsForThisTab(link.GetAttribute("target")) && !link.HasAttribute("download")
        && IsOn(link.Closest("[data-enhance-nav]")?.GetAttribute("data-enhance-nav") ?? "") && page.IsWithinBase(address);

    public static bool Takes(PageSource page, IElement form, Control? button) =>
        page.Outline.HasBlazorWeb && IsOn(form.GetAttribute("data-enhance"))
        && IsForThisTab(button?["formtarget"] ?? form.GetAttribute("target"));

    /// <summary>Returns an enhanced GET. The script changes the tab's address first, so the request names itself as its referrer.</summary>
    public static Navigation Get(PageSource page, Uri address) =>
        new(address, address.HasOriginOf(page.Address) ? page.Referrer with { Page = address } : page.Referrer) { IsEnhanced = true };

    /// <summary>Returns the request of a form. The script adds the button last, and always writes UTF-8.</summary>
    public static Navigation Submit(PageSource page, Uri address, List<Entry> entries, Control? button, bool isPost, string? enctype)
    {
        if (button is { Name: not "" } && button["value"] is { Length: > 0 } value)
        {
            entries.Add(new(button.Name, value, button.Type));
        }

        if (!isPost)
        {
            return Get(page, address.WithQuery(FormBody.SearchParams(entries))) with { Fields = entries };
        }

        var body = FormBody.IsMultipart(enctype)
            ? FormBody.Of(entries, enctype, Encoding.UTF8)
            : FormBody.OfQuery(FormBody.SearchParams(entries));
        return new(address, page.Referrer) { Fields = entries, Body = body, IsEnhanced = true };
    }

    private static bool IsOn(string? setting) => setting is "" || "true".Equals(setting, StringComparison.OrdinalIgnoreCase);

    private static bool IsForThisTab(string? target) => target is null or "" or "_self";
}
