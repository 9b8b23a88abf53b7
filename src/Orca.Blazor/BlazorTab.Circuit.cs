using System.Runtime.ExceptionServices;
using System.Text.Json;
using Orca.Blazor.Acting;
using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Html;

namespace Orca.Blazor;

// When a circuit starts, stays, and ends.
internal sealed partial class BlazorTab
{
    // As in a browser, a circuit outlasts a short visit to a static page.
    private static readonly TimeSpan WithoutRoots = TimeSpan.FromSeconds(2);

    private ITimer? _idleTimer;

    /// <summary>Brings the circuit in line with the page that has just loaded: it keeps, ends, or starts one.</summary>
    private async Task AttachAsync(Expectation expected, CancellationToken ct)
    {
        var page = tab.Page;
        _refusal = tab.Refusal;
        if (_session?.Screen.Loaded == page)
        {
            return;
        }

        _idleTimer?.Dispose();
        var markup = page.Outline.HasCircuit ? Read(page) : null;
        if (page.Contains("class=\"blazor-error-boundary\""u8))
        {
            throw new ErrorBoundaryException($"An error boundary on {page.Place} has caught an exception. The server's log has it.");
        }

        if (tab.Answer.IsEnhanced && TryKeep(page, markup ?? new(PageTree.NewDocument())))
        {
            return;
        }

        Leave();
        if (markup is not null)
        {
            await StartAsync(page, markup, expected, ct);
        }
        else if (page.Contains("<!--Blazor:{\"type\":\"webassembly\""u8) || Loads(page, "blazor.webassembly"))
        {
            throw Session.OutOfReach(page.Address.AbsolutePath);
        }
    }

    private static bool Loads(PageSource page, string script) =>
        page.Outline.Assets.Keys.Any(asset => asset.Contains(script, StringComparison.Ordinal));

    private static Markup Read(PageSource page)
    {
        try
        {
            return new(page.Tree.Document);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CircuitException($"Orca can't read the components' markers on {page.Address.AbsolutePath}. {BlazorPack.Known}.");
        }
    }

    private bool TryKeep(PageSource page, Markup markup)
    {
        if (_session is not { Screen: var screen, Circuit: var circuit })
        {
            return false;
        }

        lock (screen.Lock)
        {
            if (circuit.Connection.IsClosed || screen.Failure is not null)
            {
                return false;
            }

            screen.Show(page, markup.Top);
            circuit.Connection.Trace.Expect();
            circuit.Router.Move(page.Address, tab.Fragment, state: null, isLink: true);
            circuit.Update(markup);
        }

        _idleTimer = circuit.HasRoots ? null : Clock.CreateTimer(EndIfUnused, null, WithoutRoots, Timeout.InfiniteTimeSpan);
        return true;

        void EndIfUnused(object? state)
        {
            lock (screen.Lock)
            {
                _ = circuit.HasRoots ? null : circuit.Connection.DisposeAsync().AsTask();
            }
        }
    }

    private async Task StartAsync(PageSource page, Markup markup, Expectation expected, CancellationToken ct)
    {
        if (_isClosed)
        {
            throw new PageException("This tab was closed when its iteration ended. To keep a page, open it when the user starts.");
        }

        var session = _session = new(user, page, markup, answers);
        var isClassic = !page.Outline.HasBlazorWeb && Loads(page, "blazor.server");
        using var limit = new CancellationTokenSource(expected.Left, Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, ct);
        try
        {
            await session.Circuit.StartAsync(markup, tab.Fragment, isClassic, either.Token);
        }
        catch (Exception e)
        {
            var isLate = limit.IsCancellationRequested && !ct.IsCancellationRequested;
            var failure = isLate ? session.Circuit.Connection.Fail(expected.TimedOut(session.Screen, isInteractive: false)) : e;
            Leave();
            ExceptionDispatchInfo.Throw(failure);
        }

        lock (Screen.Lock)
        {
            if (!isClassic)
            {
                session.Circuit.Update(markup);
            }
        }
    }

    /// <summary>Ends the circuit. As in a browser, the next page doesn't wait for that.</summary>
    private void Leave()
    {
        _idleTimer?.Dispose();
        if (_session is { } session)
        {
            _closing = Task.WhenAll(_closing, session.Circuit.Connection.DisposeAsync().AsTask());
        }

        (_session, _watch) = (null, null);
    }
}
