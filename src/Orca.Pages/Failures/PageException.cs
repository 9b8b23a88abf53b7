using System.Diagnostics;

namespace Orca;

/// <summary>A page lacks what the test needs, has refused a form, or exceeds a limit. It fails the iteration.</summary>
public class PageException : Exception
{
    internal PageException(string message)
        : base(message)
    {
    }

    /// <summary>Gets whether a call was sent to the log-in. A type for that would rename the error in reports.</summary>
    internal bool IsAtLogin { get; init; }

    /// <summary>Gets the calls of the test that led here. It leaves out those inside Orca, as the message has the cause.</summary>
    public override string StackTrace => string.Join(Environment.NewLine, new StackTrace(this, fNeedFileInfo: true).GetFrames()
        .Where(IsOfTest).Select(frame => new StackTrace(frame).ToString().Split(Environment.NewLine)[0]));

    private static bool IsOfTest(StackFrame frame) => frame.GetMethod()?.Module.Assembly.GetName().Name
        is not ("Orca.Pages" or "Orca.Blazor" or "Orca.Abstractions" or "Orca.Runtime" or "Orca.Hosting" or "System.Private.CoreLib");
}

// The report counts errors by the names of their types.
internal sealed class FormRefusedException(string message) : PageException(message);

internal sealed class MissingTextException(string message) : PageException(message);

internal sealed class StreamedPageException(string message) : PageException(message);

internal sealed class PageLimitException(string message) : PageException(message);
