namespace Orca;

/// <summary>A page lacks what the test needs, has refused a form, or exceeds a limit. It fails the iteration.</summary>
public class PageException : Exception
{
    internal PageException(string message)
        : base(message)
    {
    }
}

// The report counts errors by the names of their types.
internal sealed class FormRefusedException(string message) : PageException(message);

internal sealed class MissingTextException(string message) : PageException(message);

internal sealed class PageLimitException(string message) : PageException(message);
