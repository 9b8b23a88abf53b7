using Orca.Measurement;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Puts the calls in order: the reads by their tags, each after those whose values it needs, and then the writes.</summary>
internal sealed class ApiSteps
{
    private readonly ReadPlanner _reads;
    private readonly Dictionary<int, ApiCall> _sources;
    private readonly HashSet<ApiOperation> _added = [];

    public ApiSteps(List<ApiOperation> taken, ReadPlanner reads, WritePlanner writes)
    {
        (_reads, _sources) = (reads, reads.Calls.Values.ToDictionary(call => call.Operation.Number));
        foreach (var tag in taken.Where(one => one.IsRead && !writes.Calls.ContainsKey(one)).GroupBy(one => one.Tags.FirstOrDefault()))
        {
            AddSection(tag.Key ?? "Reads", () => tag.ToList().ForEach(AddRead));
        }

        AddSection("Writes. Orca hasn't tried them.", () =>
        {
            var parts = writes.Calls.Values.ToLookup(call => call.Operation.Method == "DELETE");
            var forms = parts[false].Where(call => call.Operation.Method == "POST").Select(call => call.Operation.Form).ToList();

            // A row is deleted before those that it refers to, which were created earlier.
            var deletes = parts[true].Select(call => (Call: call, call.Operation.Form, call.Operation.InPath[^1].Before))
                .OrderByDescending(one => (forms.IndexOf(one.Before), one.Form.Count('/')));
            parts[false].Concat(deletes.Select(one => one.Call)).ToList().ForEach(Add);
            Steps.AddRange(taken.Where(one => writes.Failures.ContainsKey(one) && !_added.Contains(one))
                .GroupBy(one => writes.Failures[one], one => one.Name)
                .Select(same => Note($"{string.Join(", ", same)}: left out, because {same.Key}.")));
        });
    }

    public List<ScriptStep> Steps { get; } = [];

    /// <summary>Lists the templates of the paths, and the fixed paths that would otherwise get another name.</summary>
    public IEnumerable<string> ListRoutes()
    {
        var routes = _added.OrderBy(one => one.Number).Select(one => one.Route).Distinct().ToList();
        var templates = new RouteTable(routes.Where(route => route.Contains('{')));
        var anywhere = new Uri("http://localhost/");
        return routes.Where(
            route => route.Contains('{') || EndpointTable.Name("", new(anywhere, route), anywhere, templates) != $" {route}");
    }

    private static NoteStep Note(string text) => new(text) { Number = -1 };

    private void AddSection(string title, Action add)
    {
        var start = Steps.Count;
        add();
        Steps.InsertRange(start, Steps.Count > start ? [new NoteStep(PlainText.Cut(title, 100), IsHeading: true) { Number = -1 }] : []);
    }

    private void AddRead(ApiOperation operation)
    {
        if (_reads.Calls.TryGetValue(operation, out var call))
        {
            Add(call);
        }
        else
        {
            Steps.Add(Note($"{operation.Name} {_reads.Failures[operation]}"));
        }
    }

    private void Add(ApiCall call)
    {
        if (_added.Add(call.Operation))
        {
            var step = call.ToStep();
            var needed = step.Sent.OfType<Variable>().Select(variable => _sources.GetValueOrDefault(variable.Source ?? -1));
            needed.OfType<ApiCall>().ToList().ForEach(Add);
            Steps.Add(step);
        }
    }
}
