using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>The key of a row that the test creates. A wrong one would lead to another's row, so there is none in doubt.</summary>
/// <param name="Id">The key's value.</param>
/// <param name="KeyField">The field that has it, or null for the header <c>Location</c>.</param>
internal sealed record NewRow(Argument Id, string? KeyField)
{
    /// <param name="create">The call that creates it.</param>
    /// <param name="wanted">The parameter of its path.</param>
    /// <param name="listed">The field of a list that worked for that parameter, or null.</param>
    public static NewRow? Find(ApiCall create, ApiParameter wanted, string? listed)
    {
        var sent = RequestBodies.ListFields(create.Body).ToDictionary(one => one.Name, one => one.Value);
        var unique = sent.Keys.Where(name => RequestBodies.FindUnique(sent[name]) is not null).ToList();
        if (unique is [] && sent.Values.Any(value => value is Literal) && !create.Operation.AnswersCreated)
        {
            // It may answer with the row that has those texts already.
            return null;
        }

        var sample = new Samples(isAnswer: true).Of(create.Operation.Answer)?.ToJsonString() ?? "";
        var answered = Field.ListAll(create.Operation, sample).Where(field => field.Keys is [string]).Select(field => field.Names[0]);
        var key = unique.Find(name => name == listed)
            ?? FindKey([.. answered.DefaultIfEmpty(listed).OfType<string>(), .. sent.Keys], wanted)
            ?? unique.Find(wanted.EndsLike);
        if (key is null)
        {
            var location = new Extraction(create.Operation.Number, ExtractionKind.MatchInHeader, "([^/?]+)/?(?:[?].*)?$", "Location");
            var id = new Variable($"{Field.Stem(wanted.Topic)} id", location);
            return create.Operation.AnswersCreated ? new(new(wanted, id, ""), KeyField: null) : null;
        }

        return !sent.TryGetValue(key, out var own) ? new(Argument.Of(wanted, new(create.Operation, [key], "", IsNumber: false)), key)
            : RequestBodies.FindUnique(own) is { } variable ? new(new(wanted, variable, ""), key)
            : null;
    }

    // Beside its own ID, a row has those of others, such as userId.
    private static string? FindKey(List<string> names, ApiParameter wanted)
    {
        var same = names.Find(name => Field.Stem(name) == Field.Stem(wanted.Name));
        var own = names.Find(name => Field.IsIdOf(wanted.Topic, name));
        return !wanted.EndsLike("id") ? same
            : same is null ? own
            : own is null || Field.IsIdOf(wanted.Topic, same) ? same
            : null;
    }
}
