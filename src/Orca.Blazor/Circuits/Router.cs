using Orca.Pages.Forms;

namespace Orca.Blazor.Circuits;

/// <summary>Decides what a link or <c>NavigateTo</c> does: tell the circuit's router, or load a page.</summary>
/// <remarks>Callers hold the screen's lock.</remarks>
internal sealed class Router(Screen screen, Circuit circuit)
{
    private (long Id, Uri To)? _asked;

    /// <summary>Gets or sets whether the circuit has a router, which shows other pages without a load.</summary>
    public bool IsInteractive { get; set; }

    /// <summary>Gets or sets whether the page has enhanced navigation, which the classic host page lacks.</summary>
    public bool LoadsPages { get; set; }

    /// <summary>Gets or sets whether a component wants to be asked before the user leaves.</summary>
    public bool HasGuard { get; set; }

    public string Base => screen.Loaded.Resolve("./")!.AbsoluteUri;

    /// <summary>Follows a link with the circuit's router.</summary>
    public void Follow(Uri to)
    {
        if (HasGuard)
        {
            _asked = (circuit.Expect("a navigation"), to);
            circuit.Connection.Send("OnLocationChanging", (int)_asked.Value.Id, to.AbsoluteUri, null, true);
        }
        else
        {
            Move(to, state: null, isLink: true);
        }
    }

    public void Decided(long id, bool isAllowed)
    {
        circuit.Complete(id);
        if (isAllowed && _asked is var (asked, to) && asked == id)
        {
            Move(to, state: null, isLink: true);
        }
    }

    /// <summary>Does what the server's <c>NavigateTo</c> asks for.</summary>
    public void NavigateTo(string address, bool forcesLoad, string? state)
    {
        // Such as mailto:, which leaves the page as it is.
        if (screen.Loaded.Resolve(address is ['#', ..] ? screen.Address.AbsoluteUri : address is "" ? "./" : address) is not { } to)
        {
            return;
        }

        var isInside = !forcesLoad && screen.Loaded.IsWithinBase(to);
        if (isInside && (IsInteractive || !LoadsPages))
        {
            Move(to, state, isLink: false);
        }
        else
        {
            Load(to, isEnhanced: isInside);
        }
    }

    public void Load(Uri to, bool isEnhanced) => screen.Wanted = isEnhanced && LoadsPages
        ? BlazorEnhancement.Get(screen.Loaded, to)
        : new(to, screen.Loaded.Referrer with { Page = screen.Address }) { IsAutomatic = true };

    /// <summary>Changes the address, and tells the circuit.</summary>
    public void Move(Uri to, string? state, bool isLink)
    {
        screen.Address = to;
        screen.Changed();
        circuit.Connection.Send("OnLocationChanged", to.AbsoluteUri, state, isLink);
    }
}
