using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Blazor.Circuits;

/// <summary>Decides what a link or <c>NavigateTo</c> does: tell the circuit's router, or load a page.</summary>
/// <remarks>Callers hold the screen's lock.</remarks>
internal sealed class Router(Screen screen, Circuit circuit)
{
    private (long Id, Navigation To)? _asked;

    /// <summary>Gets or sets whether the circuit has a router, which shows other pages without a load.</summary>
    public bool IsInteractive { get; set; }

    /// <summary>Gets or sets whether the page has enhanced navigation, which the classic host page lacks.</summary>
    public bool LoadsPages { get; set; }

    /// <summary>Gets or sets whether a component wants to be asked before the user leaves.</summary>
    public bool HasGuard { get; set; }

    public string Base => screen.Loaded.Resolve("./")!.AbsoluteUri;

    /// <summary>Returns whether a browser would only scroll.</summary>
    public bool StaysOnPage(Uri to, string fragment) => fragment is not "" && to == screen.Address;

    /// <summary>Follows a link with the circuit's router.</summary>
    public void Follow(Navigation to)
    {
        if (HasGuard)
        {
            _asked = (circuit.Expect("a navigation"), to);
            circuit.Connection.Send("OnLocationChanging", (int)_asked.Value.Id, to.Address.AbsoluteUri + to.Fragment, null, true);
        }
        else
        {
            Move(to.Address, to.Fragment, state: null, isLink: true);
        }
    }

    public void Decided(long id, bool isAllowed)
    {
        circuit.Complete(id);
        if (isAllowed && _asked is var (asked, to) && asked == id)
        {
            Move(to.Address, to.Fragment, state: null, isLink: true);
        }
    }

    /// <summary>Does what the server's <c>NavigateTo</c> asks for. An address such as <c>mailto:</c> leaves the page as it is.</summary>
    public void NavigateTo(string address, bool forcesLoad, string? state)
    {
        var fragment = Addresses.FragmentOf(address);
        if (screen.Loaded.Resolve(address) is not { } to)
        {
            return;
        }

        var isInside = !forcesLoad && screen.Loaded.IsWithinBase(to);
        if (!isInside || (LoadsPages && !IsInteractive))
        {
            Load(to, fragment, isEnhanced: isInside);
        }
        else if (!StaysOnPage(to, fragment))
        {
            Move(to, fragment, state, isLink: false);
        }
    }

    public void Load(Uri to, string fragment, bool isEnhanced) => screen.Wanted = isEnhanced && LoadsPages
        ? BlazorEnhancement.Get(screen.Loaded, to) with { Fragment = fragment }
        : new(to, screen.Loaded.Referrer with { Page = screen.Address }) { IsAutomatic = true, Fragment = fragment };

    /// <summary>Changes the address, and tells the circuit.</summary>
    public void Move(Uri to, string fragment, string? state, bool isLink)
    {
        screen.Address = to;
        screen.Changed();
        circuit.Connection.Send("OnLocationChanged", to.AbsoluteUri + fragment, state, isLink);
    }
}
