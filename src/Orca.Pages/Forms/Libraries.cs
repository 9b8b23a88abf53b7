namespace Orca.Pages.Forms;

/// <summary>Decides which library sends an action.</summary>
internal static class Libraries
{
    private static readonly Library[] Known =
    [
        new(HtmxRequest.MayTake, HtmxRequest.Of),
        new(Turbo.MayTake, Turbo.Request),
        new(action => action.Element.HasAttribute("data-method"), RailsLink.Request),
        new(action => (action.Form ?? action.Element).HasAttribute("data-ajax"), JQueryAjax.Request),
    ];

    /// <summary>Returns the library's request, or null if the action is sent as without scripts.</summary>
    /// <exception cref="PageException">The page declares something that Orca can't send.</exception>
    public static Navigation? Request(ScriptAction action)
    {
        if (Known.Select(library => library.Request(action)).FirstOrDefault(request => request is not null) is { } scripted)
        {
            return scripted;
        }

        return action.FindOtherLibrary() is { } attribute ? throw action.Cannot(attribute) : null;
    }

    /// <param name="MayTake">A quick test, for which the tree of a form is enough.</param>
    /// <param name="Create">Works out the request in the whole tree.</param>
    private sealed record Library(Func<ScriptAction, bool> MayTake, Func<ScriptAction, Navigation?> Create)
    {
        public Navigation? Request(ScriptAction action) => MayTake(action) ? Create(action.InWholeTree()) : null;
    }
}
