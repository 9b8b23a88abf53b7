using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Plans the writes, which no rehearsal tries. Their paths lead only to what the same iteration has created.</summary>
/// <remarks>A write that the user has named can also go elsewhere, unless it deletes. Its IDs then become parameters.</remarks>
internal sealed class WritePlanner(List<ApiOperation> all, ApiChoice choice, ApiValues values, ReadPlanner reads)
{
    // With the reads and the rest of the last collection, each endpoint still has its row in the report.
    private const int MostWrites = 80;

    private const string NameIt = "To send one, name it with --only";

    private readonly ILookup<string, ApiOperation> _posts = all.Where(one => one.Method == "POST").ToLookup(one => one.Form);
    private readonly ILookup<string, ApiParameter> _keys = all.SelectMany(one => one.InPath).ToLookup(one => one.Before);
    private readonly Dictionary<string, NewRow?> _created = [];
    private readonly HashSet<ApiOperation> _underWay = [];

    /// <summary>Gets the calls in an order in which each follows the creates that it needs.</summary>
    public OrderedDictionary<ApiOperation, ApiCall> Calls { get; } = [];

    /// <summary>Gets why each other write is left out.</summary>
    public Dictionary<ApiOperation, string> Failures { get; } = [];

    /// <summary>Plans whole collections, so that a create keeps its delete. Returns the writes beyond the limit.</summary>
    public List<ApiOperation> PlanAll()
    {
        var writes = choice.Taken.Where(one => !one.IsRead).OrderByDescending(choice.Named.Contains);
        List<ApiOperation> beyond = [];
        foreach (var collection in writes.GroupBy(one => one.InPath.FirstOrDefault()?.Before ?? one.Form))
        {
            collection.ToList().ForEach(Calls.Count < MostWrites ? Plan : beyond.Add);
        }

        return beyond.FindAll(one => !Calls.ContainsKey(one));
    }

    /// <summary>Lets a read that found no row ask for one that the test creates, if it creates any.</summary>
    public bool TryRead(ApiOperation read)
    {
        if (read.InPath is [] || !read.InPath.TrueForAll(one => _created.GetValueOrDefault(one.Before) is not null))
        {
            return false;
        }

        Plan(read);
        return true;
    }

    private void Plan(ApiOperation operation)
    {
        if (!Calls.ContainsKey(operation) && _underWay.Add(operation))
        {
            if (AddCall(operation) is { } failure)
            {
                Failures[operation] = failure;
            }

            _underWay.Remove(operation);
        }
    }

    // Returns why it can't.
    private string? AddCall(ApiOperation operation)
    {
        var ids = operation.InPath.ConvertAll(FindCreated);
        var isNamed = choice.Named.Contains(operation);
        var isOwn = ids is [] ? IsCreate(operation) : !ids.Contains(null);
        if (!isOwn && operation.Method == "DELETE")
        {
            return "it would delete what this test hasn't created";
        }

        if (!isOwn && !isNamed)
        {
            return $"it could change what this test hasn't created. {NameIt}";
        }

        List<Argument> path = [.. operation.InPath.Zip(ids, (wanted, id) => id ?? values.List(operation, wanted)[^1])];
        var bodies = new RequestBodies(operation, field => FindInPath(operation, path, field) ?? FindReference(operation, field));
        var type = operation.Body?.Content?.OrderByDescending(one => ApiOperation.IsJson(one.Key)).FirstOrDefault();
        var body = type?.Value is { } media ? bodies.Create(type.Value.Key, media) : null;
        if (body is null && operation.Body?.Required == true)
        {
            return "Orca can't make up its body";
        }

        if (!isNamed && RequestBodies.ListFields(body).FirstOrDefault(field => IsOldKey(operation, field)) is { } key)
        {
            return $"Orca can't make up a new '{key.Name}'. {NameIt}";
        }

        var others = values.ListRequired(operation).Select(wanted => values.List(operation, wanted)[0]);
        Calls[operation] = new(operation, [.. path, .. others, .. values.OfLogin]) { Body = body };
        return null;
    }

    // Some frameworks answer each POST with 201, also one that cancels an invoice.
    private bool IsCreate(ApiOperation operation) => operation.Method == "POST" && (_keys.Contains(operation.Form)
        || (operation.AnswersCreated && all.Exists(list => list.Method == "GET" && list.Form == operation.Form)));

    // A create with such a key can replace a row.
    private bool IsOldKey(ApiOperation create, NamedValue field) =>
        RequestBodies.FindUnique(field.Value) is null && _keys[create.Form].Any(key => key.EndsLike(field.Name));

    private Argument? FindCreated(ApiParameter wanted)
    {
        if (_posts[wanted.Before].FirstOrDefault() is { } create && !_underWay.Contains(create) && !_created.ContainsKey(wanted.Before))
        {
            Plan(create);
            var listed = reads.Known.GetValueOrDefault(wanted.Before)?.Field is { Names: [var name] } ? name : null;
            _created[wanted.Before] = Calls.TryGetValue(create, out var call) ? NewRow.Find(call, wanted, listed) : null;
        }

        return _created.GetValueOrDefault(wanted.Before) is { } row ? row.Id with { Parameter = wanted } : null;
    }

    // A change keeps the row's key, or the later steps wouldn't find the row.
    private Value? FindInPath(ApiOperation change, List<Argument> path, string field) =>
        path is [.., { Parameter: var key } last] && change.Form == $"{key.Before}/{{}}"
            && (field == _created.GetValueOrDefault(key.Before)?.KeyField || Field.Stem(field) == Field.Stem(key.Name))
            ? last.Value
            : null;

    // A field such as categoryId needs a row of another collection: a new one, or else one that a read has found.
    private Value? FindReference(ApiOperation operation, string field)
    {
        if (Field.IsIdOf(operation.Topic, field))
        {
            return null;
        }

        var created = choice.Taken.Where(one => one is { Method: "POST", InPath: [] } && Field.RefersTo(one.Topic, field))
            .SelectMany(create => _keys[create.Form].Take(1)).Select(FindCreated).FirstOrDefault(id => id is not null);
        return created?.Value ?? values.Fields.Find(one => one.IsReferredBy(field))?.ReadFor(new(field, Own: null, Before: ""));
    }
}
