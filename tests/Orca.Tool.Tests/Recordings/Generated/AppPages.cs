using System.Net;

namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>The pages and forms of a generated application without scripts.</summary>
internal sealed class AppPages(AppDesign design, AppStore store)
{
    private readonly Vocabulary _words = design.Words;

    public AppReply Answer(AppRequest request, Session session)
    {
        var title = request[_words.Title];
        if (request.Path is ["saved"])
        {
            return AppReply.Page($"<p>{_words.Saved}</p>");
        }

        if (request.Path is [var only] && only == _words.Lists)
        {
            return request.Posts ? AddList(session, title) : Overview(session, "");
        }

        if (store.Find(store.Lists, request.Path is [_, var id, _] ? id : request[design.ParentField], session.User) is not { } list)
        {
            return AppReply.Page($"<p>{_words.NotSaved}</p>") with { Status = design.Refusal == Refusal.Status ? 404 : 200 };
        }

        if (!request.Posts)
        {
            return Details(session, list, "");
        }

        return store.AddItem(session.User, list, name => request[name]) is null
            ? Refuse(title, message => Details(session, list, message))
            : AppReply.Redirect(design.LooksAtResult ? design.AddressOfList(list.Id) : "/saved");
    }

    private AppReply AddList(Session session, string? title) => store.AddList(session.User, title) is { } list
        ? AppReply.Redirect(design.NewId == IdPlace.Location ? design.AddressOfList(list.Id) : $"/{_words.Lists}")
        : Refuse(title, message => Overview(session, message));

    private AppReply Refuse(string? title, Func<string, AppReply> page) =>
        page($"<p>{_words.NotSaved} {(design.Echoes ? WebUtility.HtmlEncode(title) : "")}</p>")
            with
        { Status = design.Refusal == Refusal.Status ? 422 : 200 };

    private AppReply Overview(Session session, string message)
    {
        var rows = from list in store.ListsFor(session.User)
                   let title = WebUtility.HtmlEncode(list.Title)
                   let link = $"<a href=\"{design.AddressOfList(list.Id)}\">"
                   select design.StatesRules ? $"<tr><td>{link}{title}</a></tr>" : $"<tr><td>{title}<td>{link}{_words.Items}</a></tr>";
        return AppReply.Page($"{message}<table>{string.Concat(rows)}</table>{Form(session, $"/{_words.Lists}", design.ListRule, "")}");
    }

    private AppReply Details(Session session, Row list, string message)
    {
        List<string> fields = [];
        if (design.Parent is ParentPlace.Field or ParentPlace.FieldWithId)
        {
            fields.Add($"""<input type=hidden name={design.ParentField} value="{list.Id}">""");
        }

        if (design.HasAddress)
        {
            fields.Add($"""<input type=hidden name={design.AddressField} value="{store.AddressOf(session.User).Id}">""");
        }

        if (design.Category is not null)
        {
            var options = AppCalls.Categories.Select((name, index) => $"<option value={index + 1}>{name}</option>");
            fields.Add($"<label>{_words.Category} <select name={design.CategoryField}>{string.Concat(options)}</select></label>");
        }

        var items = string.Concat(store.ItemsOf(list).Select(item => $"<li>{WebUtility.HtmlEncode(item.Title)}</li>"));
        var form = Form(session, design.AddressForItems(list.Id), design.ItemRule, string.Concat(fields));
        return AppReply.Page($"<h1>{WebUtility.HtmlEncode(list.Title)}</h1>{message}<ul>{items}</ul>{form}");
    }

    private string Form(Session session, string action, TextRule rule, string fields)
    {
        var stated = (design.StatesRules, rule) switch
        {
            (true, TextRule.Short) => $" maxlength={AppStore.MaxLength}",
            (true, TextRule.Letters) => """ pattern="[\p{L} ]+" """,
            _ => "",
        };
        return $"""<form method=post action="{action}"><input type=hidden name=csrf value="{session.Token}">"""
            + $"<label>{_words.Title} <input name={_words.Title}{stated}></label>{fields}<button>{_words.Save}</button></form>";
    }
}
