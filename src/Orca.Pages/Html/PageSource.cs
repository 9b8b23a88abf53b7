using System.Net;
using System.Text;
using AngleSharp.Dom;

namespace Orca.Pages.Html;

/// <summary>A page as it arrived. It keeps only the bytes, and parses them when someone asks.</summary>
internal sealed class PageSource
{
    private readonly ReadOnlyMemory<byte> _utf8;
    private readonly bool _isHtml;
    private readonly Uri _base;
    private readonly PageTree? _shown;

    // A tree is many times as large as its text, so a user that thinks must not keep it alive.
    private WeakReference<PageTree>? _tree;
    private WeakReference<PageTree>? _formTree;

    public PageSource(Uri address, ReadOnlyMemory<byte> body, string? contentType = null, string? referrerPolicy = null)
    {
        (Address, _isHtml) = (address, contentType?.Contains("html", StringComparison.OrdinalIgnoreCase) ?? true);
        var marked = body.Span switch
        {
            [0xEF, 0xBB, 0xBF, ..] => Encoding.UTF8,
            [0xFF, 0xFE, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
            _ => null,
        };
        _utf8 = body[(marked?.Preamble.Length ?? 0)..];
        var declared = marked ?? Charset.OfContentType(contentType) ?? (_isHtml ? null : Encoding.UTF8);
        var outline = declared is null ? new Outline(_utf8.Span, address) : null;
        var encoding = declared ?? outline?.Encoding?.AsciiCompatible() ?? Charset.Default;
        if (encoding is not UTF8Encoding)
        {
            (_utf8, outline) = (Encoding.UTF8.GetBytes(encoding.GetString(_utf8.Span)), null);
        }

        (Encoding, Outline) = (encoding.AsciiCompatible(), outline ?? new(_isHtml ? _utf8.Span : [], address));
        if (Outline.HasStreamedParts)
        {
            (_utf8, StreamEnd) = StreamedParts.Merge(_utf8.Span, address);
            Outline = new(_utf8.Span, address);
        }

        Referrer = new Referrer(address).With(referrerPolicy).With(Outline.ReferrerPolicy);
        _base = Addresses.Resolve(address, Outline.Base ?? "", Encoding) ?? address;
        if (Outline.MayBeTooDeep)
        {
            _ = Tree;
        }
    }

    private PageSource(PageSource loaded, Uri address, IDocument shown)
    {
        (_utf8, _isHtml, _base, Encoding, Outline) = (loaded._utf8, loaded._isHtml, loaded._base, loaded.Encoding, loaded.Outline);
        (Address, Referrer) = (address, loaded.Referrer with { Page = address });
        Requested = address == loaded.Address ? loaded.Requested : null;
        _shown = new(this, shown);
    }

    public Uri Address { get; }

    /// <summary>Gets whether this is what an interactive page shows at one moment. Any of its elements may handle a click.</summary>
    public bool IsInteractive => _shown is not null;

    /// <summary>Gets the address with which the navigation began, if it is known.</summary>
    public Uri? Requested { get; init; }

    /// <summary>Gets the encoding of the page's forms and queries.</summary>
    public Encoding Encoding { get; }

    public Outline Outline { get; }

    /// <summary>Gets the redirect or the error with which Blazor has ended the streamed page, or null.</summary>
    public StreamEnd? StreamEnd { get; }

    public Referrer Referrer { get; }

    public string Content => Encoding.UTF8.GetString(_utf8.Span);

    /// <summary>Gets the page's name for the end of a sentence.</summary>
    public string Place => Requested is null || Requested.AbsolutePath == Address.AbsolutePath
        ? Address.AbsolutePath
        : $"{Address.AbsolutePath}, where {Requested.AbsolutePath} was redirected";

    public PageTree Tree =>
        _shown ?? Alive(_tree) ?? Parse(_isHtml ? _utf8.Span : Encoding.UTF8.GetBytes(WebUtility.HtmlEncode(Content)), out _tree);

    /// <summary>Gets a tree with the same forms, controls, and labels as <see cref="Tree"/>, and little else.</summary>
    public PageTree FormTree => _shown ?? Alive(_formTree) ?? Parse(_isHtml ? FormExcerpt.Of(_utf8.Span) : [], out _formTree);

    /// <summary>Returns this page as its interactive parts have changed it.</summary>
    public PageSource Showing(Uri address, IDocument document) => new(this, address, document);

    public bool Contains(ReadOnlySpan<byte> text) => _utf8.Span.IndexOf(text) >= 0;

    public Uri? Resolve(string address) => Addresses.Resolve(_base, address, Encoding);

    /// <summary>Returns whether an address is in the folder of the page's base address, or below it.</summary>
    public bool IsWithinBase(Uri address) =>
        address.HasOriginOf(_base) && $"{address.AbsolutePath}/".StartsWith(new Uri(_base, ".").AbsolutePath, StringComparison.Ordinal);

    private static PageTree? Alive(WeakReference<PageTree>? kept) => kept is not null && kept.TryGetTarget(out var tree) ? tree : null;

    private PageTree Parse(ReadOnlySpan<byte> html, out WeakReference<PageTree> kept)
    {
        var tree = new PageTree(this, html);
        kept = new(tree);
        return tree;
    }
}
