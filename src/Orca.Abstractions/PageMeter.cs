using System.ComponentModel;

namespace Orca;

/// <summary>What a client for pages, such as Orca.Pages, needs from the run of one user. Tests don't call it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class PageMeter
{
    /// <summary>Gets whether the caller runs in a step.</summary>
    public abstract bool IsInStep { get; }

    /// <summary>Gets the plan's <c>http.assets</c>.</summary>
    public abstract bool LoadsAssets { get; }

    /// <summary>Gets the plan's <c>http.libraries</c>.</summary>
    public virtual bool UsesLibraries => true;

    /// <summary>Gets whether requests pass through handlers or a transport of the test.</summary>
    public abstract bool HasHandlers { get; }

    /// <summary>Gets or sets an immutable value that is kept, restored, and cleared with the user's cookies.</summary>
    public abstract object? Cache { get; set; }

    /// <summary>Returns an address as endpoints have it, such as <c>/posts/{id}</c>.</summary>
    /// <param name="address">An absolute address.</param>
    public abstract string NameOf(Uri address);

    /// <summary>Returns whether the plan, the iteration, or the caller's step expects an error status.</summary>
    /// <param name="status">The status.</param>
    public abstract bool Expects(int status);

    /// <summary>Adds a line to the output of <c>--once</c>.</summary>
    /// <param name="describe">Returns the line. Other runs don't call it.</param>
    public abstract void Transcribe(Func<string> describe);

    /// <summary>Counts an attempt to log in, and hides its password in all that the user records from now on.</summary>
    /// <param name="field">The name under which the password is sent.</param>
    /// <param name="password">The password.</param>
    public abstract void FilledPassword(string field, string password);

    /// <summary>Counts that the user got a log-in page in place of the page that it wanted.</summary>
    /// <param name="address">The address of the log-in page.</param>
    public abstract void SentToLogin(Uri address);

    /// <summary>Notes a value that the iteration sends as it was recorded, for the message of its failure.</summary>
    /// <param name="value">Its name and its text.</param>
    public abstract void SentAsRecorded(string value);

    /// <summary>Gets or sets the visitor's local storage: an immutable value that lives as long as its cookies.</summary>
    public virtual object? Storage { get; set; }

    /// <summary>Gets or sets what frees memory before the user thinks for a second or more.</summary>
    public virtual Action? BeforeLongThinking { get; set; }

    /// <summary>Counts that a call is sent again as a step of its own, whose time lacks the wait before it.</summary>
    /// <param name="stepName">The step's name.</param>
    public abstract void RepeatedCall(string stepName);

    /// <summary>Counts that a page has interactive parts, for which the test has opened no circuit.</summary>
    /// <param name="address">The page's address.</param>
    public abstract void LeftCircuit(Uri address);

    /// <summary>Does nothing. The <c>Orca.Pages</c> in a test package of 2.8 calls it.</summary>
    /// <param name="kind">Unused.</param>
    /// <param name="describe">Unused.</param>
    public virtual void SkippedLibrary(string kind, Func<string?> describe)
    {
    }

    /// <summary>Warns that the test has tried to submit a form in a way that a browser doesn't allow.</summary>
    /// <param name="kind">A fixed text for the cause. The report has one sentence for each.</param>
    /// <param name="sentence">That sentence.</param>
    public abstract void BlockedForm(string kind, string sentence);

    /// <summary>Turns the last moments of the caller's step into think time, because they have only shown that it was over.</summary>
    /// <param name="time">Their length.</param>
    public abstract void Discount(TimeSpan time);

    /// <summary>Counts that a page was watched after a step that had ended by a silence.</summary>
    /// <param name="stepName">The step's name.</param>
    /// <param name="wasLate">Whether the page has changed afterwards.</param>
    public abstract void Watched(string stepName, bool wasLate);

    /// <summary>Has a tab closed when the iteration ends, as think time. Outside an iteration, it does nothing.</summary>
    /// <param name="close">Closes the tab. What it throws fails the iteration.</param>
    public abstract void CloseAfterIteration(Func<ValueTask> close);

    /// <summary>Begins to trace an action of the caller's step that goes over a connection, if the run chooses it for a trace.</summary>
    /// <param name="server">The address of the connection. Only the target gets traces.</param>
    public abstract ActionTrace? TraceAction(Uri server);
}

/// <summary>The trace of an action that is no HTTP request, such as a click on a page of Blazor Server. Tests don't use it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ActionTrace
{
    /// <summary>Gets the headers of W3C Trace Context for each message that the action sends.</summary>
    public abstract IDictionary<string, string> Headers { get; }

    /// <summary>Ends the trace. Call it once, also if the action fails.</summary>
    /// <param name="time">The action's time, or <see langword="null"/> if it broke off.</param>
    public abstract void End(TimeSpan? time);
}
