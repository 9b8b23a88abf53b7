using System.Text.RegularExpressions;
using Orca.Packages;
using Orca.Results;

namespace Orca.Analysis.Comparing;

/// <summary>Gives stored runs of a .http file the endpoints of later ones.</summary>
/// <remarks>Before 2.5, a value in a path was <c>{id}</c> only if it looked like an ID.</remarks>
internal static class RenamedEndpoints
{
    private const string Id = "{id}";

    private static readonly string[] EarlierPackages = [.. Enumerable.Range(0, 5).Select(minor => $"{BuiltInPackage.Id}@2.{minor}.")];

    /// <summary>Returns what renames the endpoints of a run, to fit the later ones among all runs.</summary>
    public static Func<RunReport, RunReport> For(IEnumerable<RunReport> all)
    {
        if (all.FirstOrDefault(run => !run.HasCode && !IsEarlier(run)) is not { Scenarios: [var model] } later)
        {
            return run => run;
        }

        var steps = Subject.FindStepsOfEndpoints([later]).ToDictionary(pair => pair.Key.Name, pair => pair.Value.Name);
        return run => IsEarlier(run) && run.Scenarios is [var own]
            ? run with { Scenarios = [own with { Measured = Rename(own.Measured, model.Measured, steps) }] }
            : run;
    }

    private static bool IsEarlier(RunReport run) =>
        EarlierPackages.Any(start => run.Plan.Member("package").ToString().StartsWith(start, StringComparison.Ordinal));

    private static WorkStatistics Rename(WorkStatistics work, WorkStatistics model, Dictionary<string, string> steps)
    {
        var names = model.Endpoints.Select(endpoint => endpoint.Name).ToList();
        var endpoints = work.Endpoints;
        foreach (var name in names.Where(name => name.Contains(Id)).OrderBy(name => name.Split(Id).Length))
        {
            var shape = new Regex($"^{string.Join("[^/]+", name.Split(Id).Select(Regex.Escape))}$", RegexOptions.NonBacktracking);
            var parts = endpoints.Where(one => one.Name == name || (!names.Contains(one.Name) && shape.IsMatch(one.Name))).ToList();

            // Percentiles can't be added up, but a step without redirects has those of all its requests.
            var step = work.Steps.FirstOrDefault(one => one.Name == steps.GetValueOrDefault(name));
            var whole = parts switch
            {
                [var only] => only.Http,
                [_, ..] when step?.Http is { } sent && !sent.Statuses.Any(status => status.Status is >= 300 and < 400) => sent,
                _ => null,
            };
            if (whole is not null)
            {
                endpoints = [.. endpoints.ExceptBy(parts.Select(part => part.Name), one => one.Name), new() { Name = name, Http = whole }];
            }
        }

        return work with { Endpoints = endpoints };
    }
}
