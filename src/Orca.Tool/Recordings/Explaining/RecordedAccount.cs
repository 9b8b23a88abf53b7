using System.Buffers.Text;
using System.Text;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>The account with which the person logged in, and the step that sent its password. Its name can be empty.</summary>
internal sealed record RecordedAccount(Field Name, Field Password, VisitStep Login)
{
    /// <summary>Gets the attempts before the one that worked.</summary>
    public List<VisitStep> Mistakes { get; private init; } = [];

    public static RecordedAccount? Find(List<VisitStep> steps, List<Field> typed)
    {
        var attempts = steps.Select((step, index) => SentAsBasic(step) ?? SentInFields(steps, index, typed)).OfType<RecordedAccount>()
            .ToList();
        if (attempts is [] && typed is [] && steps.FindIndex(step => step.Request.Writes) is >= 0 and var first)
        {
            return SentForSession(steps, first);
        }

        var failed = attempts.Zip(attempts.Skip(1)).TakeWhile(pair => IsRetry(pair.First, pair.Second)).Count();
        return attempts is [] ? null : attempts[failed] with { Mistakes = attempts[..failed].ConvertAll(attempt => attempt.Login) };

        bool IsRetry(RecordedAccount first, RecordedAccount second) =>
            first.Login.Request.Address.AbsolutePath == second.Login.Request.Address.AbsolutePath
            && (first.Name, first.Password) != (second.Name, second.Password)
            && !steps[(steps.IndexOf(first.Login) + 1)..steps.IndexOf(second.Login)].Exists(step => step.Request.Writes || step.IsPage);
    }

    /// <summary>Returns the name and the password in a header for Basic authentication, or null.</summary>
    public static string[]? OfBasic(string header) => header.Split(' ') is ["Basic", var pair] && Base64.IsValid(pair)
        ? Encoding.UTF8.GetString(Convert.FromBase64String(pair)).Split(':', 2)
        : null;

    private static RecordedAccount? SentAsBasic(VisitStep step) =>
        !step.IsPage && step.Request.Values.ValueOf("grant_type") is ""
        && OfBasic(step.Request.Headers.ValueOf("Authorization")) is [var user, var password]
            ? new(new("name", user), new("password", password), step)
            : null;

    private static RecordedAccount? SentInFields(List<VisitStep> steps, int index, List<Field> typed)
    {
        var step = steps[index];
        var values = step.Request.Values.FindAll(field => field.Value is not ("" or "true" or "false"));
        var page = steps[..index].FindLast(each => each.ShowsPage)?.Html;
        var controls = step.Request.Writes && page is { Outline.HasPassword: true } ? page.FormTree.Controls : [];
        var password = values.Find(field => IsOfType(field, "password"))
            ?? values.Find(field => Shapes.PasswordName().IsMatch(field.Name))
            ?? values.FindLast(field => step.Request.Writes && typed.ValuesOf("password").Contains(field.Value));
        if (password is null)
        {
            return null;
        }

        // A log-in in two parts has sent the name before.
        var earlier = steps[..index].FindLast(each => each.Request.Writes)?.Request.Values ?? [];
        var names = values.Concat(earlier).Where(field => field != password && field.Value is not "" && Likelihood(field) > 0);
        return new(names.MaxBy(Likelihood) ?? new("", ""), password, step);

        bool IsOfType(Field field, string type) =>
            field.Name is not "" && step.ControlsOf(field.Name, controls).Exists(control => control.Type == type);

        int Likelihood(Field field)
        {
            var wasTyped = IsOfType(field, "text") || IsOfType(field, "email") || IsTypedName(field, typed);
            var standsBefore = controls is [] && typed is [] && values.ElementAtOrDefault(values.IndexOf(password) - 1) == field;
            return Rank(field, wasTyped, standsBefore);
        }
    }

    /// <summary>Finds a log-in in any language: the first change sends two texts, gets a session, and one never returns.</summary>
    private static RecordedAccount? SentForSession(List<VisitStep> steps, int index)
    {
        var step = steps[index];
        var texts = step.Request.Values.FindAll(field => field.Value is not ("" or "true" or "false")
            && !steps[..index].Exists(earlier => earlier.Content.HasWord(field.Value)));
        if (texts is not [var name, var password] || name.Value.Contains(' ')
            || steps.Exists(each => each.Content.HasWord(password.Value)))
        {
            return null;
        }

        var given = step.Hops.SelectMany(hop => hop.SetCookies).Select(cookie => cookie.Value)
            .Concat(LooseJson.Parse(step.Content)?.Leaves().Select(leaf => leaf.Value) ?? []).Where(Shapes.IsRandom).ToList();
        var later = steps.Skip(index + 1).SelectMany(each => each.Request.Cookies.Select(cookie => cookie.Value)
            .Append(each.Request.Headers.ValueOf("Authorization")));
        return later.Any(sent => given.Exists(sent.Contains)) ? new(name, password, step) : null;
    }

    private static bool IsTypedName(Field field, List<Field> typed) =>
        typed.Exists(text => text.Name is "text" or "email" or "tel" && text.Value == field.Value);

    private static int Rank(Field name, bool wasTyped, bool standsBefore)
    {
        var points = (wasTyped ? 4 : 0) + (Shapes.UserName().IsMatch(name.Name) ? 2 : 0) + (standsBefore ? 1 : 0);
        return Shapes.IsToken(name.Name, name.Value) ? 0 : points;
    }
}
