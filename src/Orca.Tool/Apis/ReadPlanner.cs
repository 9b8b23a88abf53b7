namespace Orca.Tool.Apis;

/// <summary>Finds the values with which the reading operations work. It asks their lists first, and then tries what those have.</summary>
/// <param name="all">The document's operations.</param>
/// <param name="values">Suggests values.</param>
/// <param name="send">Gets the answer to a call.</param>
internal sealed class ReadPlanner(List<ApiOperation> all, ApiValues values, Func<ApiCall, Task<ApiAnswer>> send)
{
    private const int MostTries = 8, MostRelated = 5;

    private readonly ILookup<string, ApiOperation> _lists = all.Where(one => one.Method == "GET").ToLookup(one => one.Form);
    private readonly List<ApiOperation> _linking = all.FindAll(one => one.Method == "GET" && one.Links.Any());
    private readonly HashSet<ApiOperation> _tried = [];

    /// <summary>Gets the calls that work.</summary>
    public Dictionary<ApiOperation, ApiCall> Calls { get; } = [];

    /// <summary>Gets the first answer to each other operation.</summary>
    public Dictionary<ApiOperation, string> Failures { get; } = [];

    /// <summary>Gets the value that worked for a parameter of a path, by the form of the path before it.</summary>
    public Dictionary<string, Argument> Known { get; } = [];

    public int Refusals { get; private set; }

    public async Task<ReadPlanner> PlanAsync(IEnumerable<ApiOperation> reads)
    {
        foreach (var operation in reads.OrderBy(one => one.InPath.Count).ThenBy(one => one.Form.Count('/')))
        {
            await PlanAsync(operation);
        }

        return this;
    }

    private async Task PlanAsync(ApiOperation operation)
    {
        if (!_tried.Add(operation))
        {
            return;
        }

        if (operation.Types is ["text/event-stream"])
        {
            Failures[operation] = "is a stream, which may never end.";
            return;
        }

        foreach (var source in ListSources(operation))
        {
            await PlanAsync(source);
        }

        foreach (var call in ListCalls(operation))
        {
            var answer = await send(call);
            if (answer.Status is >= 200 and < 300)
            {
                Keep(call, answer);
                return;
            }

            Failures.TryAdd(operation, answer.Describe());
            if (answer.Status is not (400 or 404 or 409 or 422 or 500))
            {
                // Other values wouldn't help.
                Refusals += answer.Status is 401 or 403 ? 1 : 0;
                return;
            }
        }
    }

    private void Keep(ApiCall call, ApiAnswer answer)
    {
        Failures.Remove(call.Operation);
        Calls[call.Operation] = call;
        call.Arguments.Take(call.Operation.InPath.Count).ToList().ForEach(one => Known.TryAdd(one.Parameter.Before, one));
        values.Fields.AddRange(call.Operation.Method == "GET" ? Field.ListAll(call.Operation, answer.Content) : []);
    }

    private IEnumerable<ApiOperation> ListSources(ApiOperation operation)
    {
        var open = operation.InPath.FindAll(one => !Known.ContainsKey(one.Before));
        var words = open.SelectMany(one => (string[])[Field.Stem(one.Topic), Field.Stem(one.Name)]).ToHashSet();
        var related = open is [] ? [] : _lists.SelectMany(same => same)
            .Where(one => one.InPath is [] && one.Form.Split('/').TakeLast(2).Any(word => words.Contains(Field.Stem(word))));
        return
        [
            .. _linking.Where(one => one.Links.Any(operation.IsEndOf)),
            .. open.SelectMany(one => _lists[one.Before]),
            .. related.Take(MostRelated),
        ];
    }

    // The combinations of the most likely values come first.
    private IEnumerable<ApiCall> ListCalls(ApiOperation operation)
    {
        List<(int Rank, List<Argument> Arguments)> best = [(0, [])];
        foreach (var wanted in operation.InPath.Concat(values.ListRequired(operation)))
        {
            var choices = operation.InPath.Contains(wanted) && Known.TryGetValue(wanted.Before, out var known)
                ? [known with { Parameter = wanted }]
                : values.List(operation, wanted);
            var longer =
                from start in best
                from next in choices.Index()
                orderby start.Rank + next.Index
                select (start.Rank + next.Index, (List<Argument>)[.. start.Arguments, next.Item]);
            best = [.. longer.Take(MostTries)];
        }

        return best.Select(one => new ApiCall(operation, [.. one.Arguments, .. values.OfLogin]));
    }
}

/// <summary>A status and a body or, with the status 0, why there is none.</summary>
internal sealed record ApiAnswer(int Status, string Content)
{
    public string Describe() => $"{(Status == 0 ? "failed" : $"answered {Status}")}{(Content is "" ? "." : $": {Content}")}";
}
