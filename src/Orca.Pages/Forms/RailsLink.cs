using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>A link with <c>data-method</c>, for which rails-ujs posts a hidden form.</summary>
internal static class RailsLink
{
    // With these, rails-ujs, Yii, and Phoenix send something else.
    private static readonly string[] Unknown = ["data-remote", "data-params", "data-form", "data-to"];

    public static Navigation? Request(ScriptAction action)
    {
        var (link, page) = (action.Element, action.Page);
        if (action.Href is null || link.GetAttribute("data-method") is not { } method
            || method.ToUpperInvariant() is not ("POST" or "PUT" or "PATCH" or "DELETE"))
        {
            return null;
        }

        if (Array.Find(Unknown, name => link.GetAttribute(name) is not (null or "false")) is { } unknown)
        {
            throw action.Cannot(unknown);
        }

        var address = page.Resolve(action.Href) ?? throw action.Cannot("its address");
        List<Entry> entries = [new("_method", method, "text")];
        if (action.Meta("csrf-param") is { } name && action.Meta("csrf-token") is { } token && address.HasOriginOf(page.Address))
        {
            entries.Add(new(name, token, "hidden"));
        }

        return new(address, page.Referrer) { Fields = entries, Body = FormBody.Of(entries, enctype: null, page.Encoding) };
    }
}
