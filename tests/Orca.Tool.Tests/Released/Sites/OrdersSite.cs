using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using Reply = Microsoft.AspNetCore.Http.Results;

namespace Orca.Tests.Released.Sites;

/// <summary>The Blazor Server application that the Blazor test in <c>tests/Released</c> was written for.</summary>
/// <remarks>Its components are in C#, so that a project without Razor can compile them.</remarks>
public sealed class OrdersSite
{
    private readonly ConcurrentDictionary<string, bool> _isFoundByCustomer = new();
    private readonly Lock _stock = new();
    private int _circuits;

    /// <summary>Gets how many orders were stored, orders found by a search, and circuits opened.</summary>
    public (int Orders, int Found, int Circuits) Counts =>
        (_isFoundByCustomer.Count, _isFoundByCustomer.Count(order => order.Value), _circuits);

    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(this).AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddRazorComponents().AddInteractiveServerComponents();
    }

    public void Map(WebApplication app)
    {
        app.UseAntiforgery();
        app.MapGet("/orders/stock", () => "In stock");
        app.MapGet("/_framework/blazor.web.js", () => Reply.Text("// Orca runs no scripts.", "text/javascript"));
        app.MapRazorComponents<OrdersPage>().AddInteractiveServerRenderMode();
    }

    public void CountCircuit() => Interlocked.Increment(ref _circuits);

    // The fault that a diagnosis must name: with many users, orders wait for each other.
    public void Reserve(string customer)
    {
        lock (_stock)
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(60));
            _isFoundByCustomer[customer] = false;
        }
    }

    public bool Find(string customer) => _isFoundByCustomer.TryUpdate(customer, true, false);
}

[Route("/orders")]
public sealed class OrdersPage : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.AddMarkupContent(0, """<!DOCTYPE html><html><head><base href="/"><title>Orders</title></head><body>""");
        builder.OpenComponent<OrderForm>(1);
        builder.AddComponentRenderMode(RenderMode.InteractiveServer);
        builder.CloseComponent();
        builder.AddMarkupContent(2, """<script src="_framework/blazor.web.js"></script></body></html>""");
    }
}

public sealed class OrderForm(OrdersSite site, IJSRuntime browser) : ComponentBase
{
    // Makes a circuit large enough for a diagnosis to measure it.
    private readonly byte[] _catalog = new byte[1_000_000];
    private string _customer = "";
    private string _search = "";
    private string _status = "";

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender)
        {
            site.CountCircuit();
            _status = $"{_catalog.Length} prices in {await browser.InvokeAsync<string>("shop.currency")}";
            StateHasChanged();
        }
    }

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.OpenElement(0, "input");
        builder.AddAttribute(1, "aria-label", "Customer");
        builder.AddAttribute(2, "onchange", Handle<ChangeEventArgs>(change => _customer = $"{change.Value}"));
        builder.CloseElement();
        builder.OpenElement(3, "button");
        builder.AddAttribute(4, "onclick", Handle<MouseEventArgs>(_ => Order()));
        builder.AddContent(5, "Order");
        builder.CloseElement();
        builder.OpenElement(6, "input");
        builder.AddAttribute(7, "aria-label", "Search");
        builder.AddAttribute(8, "oninput", Handle<ChangeEventArgs>(change => _search = $"{change.Value}"));
        builder.AddAttribute(9, "onkeydown", Handle<KeyboardEventArgs>(Search));
        builder.CloseElement();
        builder.OpenElement(10, "p");
        builder.AddContent(11, _status);
        builder.CloseElement();
    }

    private EventCallback<T> Handle<T>(Action<T> handler) => EventCallback.Factory.Create(this, handler);

    private void Order()
    {
        site.Reserve(_customer);
        _status = $"Thank you, {_customer}";
    }

    private void Search(KeyboardEventArgs press)
    {
        if (press.Key == "Enter" && site.Find(_search))
        {
            _status = $"Found {_search}";
        }
    }
}
