using System.Net;
using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Recognizes what the person typed: the account, and the stored texts.</summary>
internal sealed partial class PersonalValues(Journey journey)
{
    private readonly Dictionary<StoredText, Variable> _texts = journey.Texts.ToDictionary(
        text => text,
        text => new Variable(HintFor(text, journey.Texts), text.Form == TextForm.Suffixed
            ? new Computed(Function.Unique, text.Start)
            : new Computed(Function.UniqueLike, text.Start, text.Ending)));

    public Value Of(StoredText text) => _texts[text];

    /// <summary>Returns the variable for a whole value, or null. A word such as <c>admin</c> also needs a fitting name.</summary>
    public Value? Find(VisitStep step, string name, string text)
    {
        if (journey.Account is var (user, password, _))
        {
            var isOnlyPassword = text != user.Value && !IsOrdinary(text);
            if (text == password.Value
                && (isOnlyPassword || name == password.Name || name.Contains("pass", StringComparison.OrdinalIgnoreCase)))
            {
                return Variable.Password;
            }

            if (text == user.Value && (!CommonName().IsMatch(text) || name == user.Name || Shapes.UserName().IsMatch(name)))
            {
                return Variable.Name;
            }
        }

        return TextsFor(step, name).FirstOrDefault(stored => stored.Text == text) is { } found ? Of(found) : null;
    }

    /// <summary>Replaces what is personal inside a longer text, and passes the pieces between to a function.</summary>
    public Value Replace(VisitStep step, string name, string text, Func<string, Value> rest)
    {
        var forms = FormsOf(step, name).OrderByDescending(form => form.Text.Length).ToList();
        List<Value> parts = [];
        var done = 0;
        while (forms.Select(form => (At: text.IndexOfWord(form.Text, done), Form: form)).Where(found => found.At >= 0)
            .OrderBy(found => found.At).ToList() is [var (at, form), ..])
        {
            parts.AddRange(rest(text[done..at]), form.Value);
            done = at + form.Text.Length;
        }

        return Value.Join([.. parts, rest(text[done..])]);
    }

    /// <summary>Returns whether a password could be any word or number of a request.</summary>
    public static bool IsOrdinary(string password) =>
        password.Length < 6 || (password.Length < 12 && password.All(char.IsAsciiLetterLower));

    // Two titles become listTitle and itemTitle.
    private static string HintFor(StoredText text, List<StoredText> all)
    {
        var field = text.Field switch
        {
            "" => "text",
            StoredText.InPath => "name",
            var name => name.Split('.', '$')[^1],
        };
        var path = text.Step.Request.Route.TrimEnd('/').Split('/').SkipLast(text.Field == StoredText.InPath ? 1 : 0)
            .Where(part => part.ToLowerInvariant() is not ("add" or "new" or "create" or "edit" or "save"));
        var isClear = !field.Equals("name", StringComparison.OrdinalIgnoreCase) && all.Count(other => other.Field == text.Field) == 1;
        var topic = Shapes.WordsOf(Path.GetFileNameWithoutExtension(Shapes.TopicOf(path))).LastOrDefault("");
        return isClear ? field : $"{Shapes.Singular(topic)} {field}";
    }

    private IEnumerable<(string Text, Value Value)> FormsOf(VisitStep step, string name)
    {
        foreach (var stored in TextsFor(step, name))
        {
            yield return (stored.Text, Of(stored));
            yield return (WebUtility.HtmlEncode(stored.Text), new Computed(Function.ToHtml, Of(stored)));
            if (!IsWordOfApplication(stored.Slug, stored))
            {
                yield return (stored.Slug, new Computed(Function.ToSlug, Of(stored)));
            }
        }

        if (journey.Account is { Name.Value: var user } && !CommonName().IsMatch(user))
        {
            yield return (user, Variable.Name);
        }

        if (journey.Account is { Password.Value: var password } && !IsOrdinary(password))
        {
            yield return (password, Variable.Password);
        }
    }

    private IEnumerable<StoredText> TextsFor(VisitStep step, string name) => journey.IsInStart(step)
        ? []
        : journey.Texts.Where(stored => stored.Field == name || !IsWordOfApplication(stored.Text, stored));

    // Someone who names a note 'notes' hasn't named /api/notes.
    private bool IsWordOfApplication(string word, StoredText stored)
    {
        var isInPost = stored.Step.Request is { Method: "POST", Address.AbsolutePath: var path } && path.HasWord(word);
        var looksFixed = word != stored.Text || word.All(char.IsAsciiLetterLower) || journey.Actions.ContainsKey(stored.Step);
        var isInFirst = journey.Steps[0].Request.Address.AbsolutePath.HasWord(word);
        return stored.Field != StoredText.InPath && (isInFirst || (isInPost && looksFixed));
    }

    [GeneratedRegex(
        @"^(admin(istrator)?|root|user|test|demo|guest|api|app|dev|manager|editor|customer|staff|.{0,2}|\d{1,4})$", Shapes.AnyCase)]
    private static partial Regex CommonName();
}
