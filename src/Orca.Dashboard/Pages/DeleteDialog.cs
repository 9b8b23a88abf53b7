using Orca.Dashboard.Access;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the button that deletes a finished run, and the question before that.</summary>
internal static class DeleteDialog
{
    public const string Html = """
        <dialog id="delete" aria-labelledby="delete-title"><form><h2 id="delete-title">Delete the run?</h2>
        <p>Its report and its measurements are removed everywhere. You can't undo this.</p><output id="delete-note"></output>
        <div class="actions"><button type="button" data-closes>Keep it</button><button class="danger">Delete the run</button></div>
        </form></dialog>
        """;

    public static void WriteButton(Visit visit, string identity, Markup page)
    {
        if (visit.MayDelete)
        {
            page.Add($"""<button id="ask-delete" class="danger" type="button" data-opens="delete" value="{identity}">Delete…</button>""");
        }
    }
}
