using System.Text;
using Orca.Pages.Failures;

namespace Orca.Pages.Html;

/// <summary>What each navigation needs to know of a page. Reading it costs a small part of what a <see cref="PageTree"/> costs.</summary>
internal sealed class Outline
{
    private bool _isInPicture;
    private string? _pictureSource;

    public Outline(ReadOnlySpan<byte> html, Uri address)
    {
        var (templates, depth) = (0, 0);
        var tag = new TagReader(html, stackalloc char[16]);
        while (tag.Read())
        {
            if (tag.AttributeCount > Limits.Attributes)
            {
                throw Limits.Exceeded(address, Limits.Attributes, "attributes in one tag");
            }

            var change = tag.IsEndTag ? -1 : 1;
            depth += tag.IsVoid ? 0 : change;
            MayBeTooDeep |= depth > Limits.Depth;
            if (tag.Name is "template")
            {
                templates = Math.Max(0, templates + change);
            }
            else if (tag.Name is "picture")
            {
                (_isInPicture, _pictureSource) = (!tag.IsEndTag, null);
            }
            else if (templates == 0 && !tag.IsEndTag)
            {
                Add(tag);
            }
        }
    }

    /// <summary>Gets the addresses of style sheets, scripts, and images as they are written, up to one more than the limit.</summary>
    public HashSet<string> Assets { get; } = [];

    public string? Base { get; private set; }

    public Encoding? Encoding { get; private set; }

    public string? Refresh { get; private set; }

    public string? ReferrerPolicy { get; private set; }

    public bool HasForm { get; private set; }

    public bool HasLink { get; private set; }

    public bool HasPassword { get; private set; }

    /// <summary>Gets whether many tags lack their end. Only the tree shows whether they are nested.</summary>
    public bool MayBeTooDeep { get; }

    private static bool LoadsLink(in TagReader tag)
    {
        var kinds = tag.Keyword("rel").Split(' ', '\t', '\n');
        return (kinds.Contains("stylesheet") && tag.Get("disabled") is null && tag.Keyword("type").Split(';')[0] is "" or "text/css")
            || kinds.Contains("modulepreload")
            || (kinds.Contains("preload") && tag.Keyword("as") is "style" or "script" or "image");
    }

    private static bool IsScript(string type) => type is "" or "module" || type.EndsWith("javascript", StringComparison.Ordinal);

    private void Add(in TagReader tag)
    {
        switch (tag.Name)
        {
            case "a":
                HasLink = true;
                break;
            case "form":
                HasForm = true;
                break;
            case "base":
                Base ??= tag.Get("href");
                break;
            case "meta":
                AddMeta(tag);
                break;
            case "input":
                var type = tag.Keyword("type");
                HasPassword |= type == "password";
                AddAsset(type == "image" ? tag.Get("src") : null);
                break;
            case "link" when LoadsLink(tag):
                AddAsset(tag.Get("href"));
                break;
            case "script" when IsScript(tag.Keyword("type")) && tag.Get("nomodule") is null:
                AddAsset(tag.Get("src"));
                break;
            case "source" when _isInPicture && ImageChoice.Fits(tag.Keyword("media")):
                _pictureSource ??= ImageChoice.Of(tag.Get("srcset"), tag.Get("sizes"), src: null);
                break;
            case "img":
                AddAsset(_pictureSource ?? ImageChoice.Of(tag.Get("srcset"), tag.Get("sizes"), tag.Get("src")));
                break;
            case "video":
                AddAsset(tag.Get("poster"));
                break;
            default:
                break;
        }
    }

    private void AddMeta(in TagReader tag)
    {
        var header = tag.Keyword("http-equiv");
        Encoding ??= header == "content-type" ? Charset.OfContentType(tag.Get("content")) : Charset.Find(tag.Get("charset"));
        Refresh ??= header == "refresh" ? tag.Get("content") : null;
        ReferrerPolicy = tag.Keyword("name") == "referrer" ? tag.Get("content") : ReferrerPolicy;
    }

    private void AddAsset(string? address)
    {
        if (!string.IsNullOrWhiteSpace(address) && !address.StartsWith("data:", StringComparison.Ordinal) && Assets.Count <= Limits.Assets)
        {
            Assets.Add(address);
        }
    }
}
