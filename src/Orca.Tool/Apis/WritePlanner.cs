using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Plans the writes, which no rehearsal tries. Their paths lead only to what the same iteration has created.</summary>
/// <remarks>A write that the user has named can also go elsewhere, unless it deletes. Its IDs then become parameters.</remarks>
internal sealed class WritePlanner(List<ApiOperation> all, ApiValues values, ReadPlanner reads)
{
    private readonly ILookup<string, ApiOperation> _posts = all.Where(one => one.Method == "POST").ToLookup(one => one.Form);
    private readonly ILookup<string, string> _keys =
        all.SelectMany(one => one.InPath).ToLookup(one => one.Before, one => Field.Stem(one.Name));
    private readonly Dictionary<string, Argument?> _created = [];

    /// <summary>Gets the calls in an order in which each follows the creates that it needs.</summary>
    public OrderedDictionary<ApiOperation, ApiCall> Calls { get; } = [];

    /// <summary>Gets why each other write is left out.</summary>
    public Dictionary<ApiOperation, string> Failures { get; } = [];

    public void Plan(ApiOperation operation, bool isNamed)
    {
        if (Calls.ContainsKey(operation))
        {
            return;
        }

        var ids = operation.InPath.ConvertAll(FindCreated);
        var isOwn = ids is [] ? IsCreate(operation) : !ids.Contains(null);
        if (!isOwn && (!isNamed || operation.Method == "DELETE"))
        {
            Failures[operation] = operation.Method == "DELETE"
                ? "is left out, because it would delete what this test hasn't created."
                : "is left out, because it could change what this test hasn't created. To send it, name it with --only.";
            return;
        }

        var type = operation.Body?.Content?.OrderByDescending(one => ApiOperation.IsJson(one.Key)).FirstOrDefault();
        var body = type?.Value is { } media ? new RequestBodies(operation, values).Create(type.Value.Key, media) : null;
        if (body is null && operation.Body?.Required == true)
        {
            Failures[operation] = "is left out, because Orca can't make up its body.";
            return;
        }

        var key = RequestBodies.ListFields(body).FirstOrDefault(one => _keys[operation.Form].Contains(Field.Stem(one.Name)));
        if (!isNamed && key is not null && RequestBodies.FindUnique(key.Value) is null)
        {
            Failures[operation] = $"is left out, because Orca can't make up a new '{key.Name}'. To send it, name it with --only.";
            return;
        }

        var path = operation.InPath.Zip(ids, (wanted, id) => id ?? values.List(operation, wanted)[^1]);
        var others = values.ListRequired(operation).Select(wanted => values.List(operation, wanted)[0]);
        Calls[operation] = new(operation, [.. path, .. others, .. values.OfLogin]) { Body = body };
    }

    /// <summary>Lets a read that found no row ask for one that the test creates, if it creates any.</summary>
    public bool TryRead(ApiOperation read)
    {
        if (read.InPath is [] || !read.InPath.TrueForAll(one => _created.GetValueOrDefault(one.Before) is not null))
        {
            return false;
        }

        Plan(read, isNamed: false);
        return true;
    }

    private bool IsCreate(ApiOperation operation) =>
        operation.Method == "POST" && (operation.AnswersCreated || _keys.Contains(operation.Form));

    private Argument? FindCreated(ApiParameter wanted)
    {
        if (_created.TryAdd(wanted.Before, null) && _posts[wanted.Before].FirstOrDefault() is { } create)
        {
            Plan(create, isNamed: false);
            _created[wanted.Before] = Calls.TryGetValue(create, out var call) ? FindId(call, wanted) : null;
        }

        return _created[wanted.Before] is { } id ? id with { Parameter = wanted } : null;
    }

    // A value that the test has sent names the new row only if it is unique.
    private Argument? FindId(ApiCall create, ApiParameter wanted)
    {
        var sent = RequestBodies.ListFields(create.Body).ToDictionary(one => one.Name, one => one.Value);
        var sample = new Samples(isAnswer: true).Of(create.Operation.Answer)?.ToJsonString() ?? "";
        var own = Field.ListAll(create.Operation, sample).FindAll(field => field.Keys is [string]);
        var name = reads.Known.GetValueOrDefault(wanted.Before)?.Field is { Names: [var listed] } ? listed
            : own.Where(field => field.Rate(wanted) >= 120).MaxBy(field => field.Rate(wanted))?.Names[0]
            ?? sent.Keys.FirstOrDefault(key => Field.Stem(key) == Field.Stem(wanted.Name));
        if (name is not null && sent.TryGetValue(name, out var value))
        {
            return RequestBodies.FindUnique(value) is { } unique ? new(wanted, unique, "") : null;
        }

        if (name is not null && (own is [] || own.Exists(field => field.Names[0] == name)))
        {
            return Argument.Of(wanted, new(create.Operation, [name], "", IsNumber: false));
        }

        var location = new Extraction(create.Operation.Number, ExtractionKind.MatchInHeader, "([^/?]+)/?(?:[?].*)?$", "Location");
        return create.Operation.AnswersCreated ? new(wanted, new Variable($"{Field.Stem(wanted.Topic)} id", location), "") : null;
    }
}
