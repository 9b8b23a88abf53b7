using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Plans.FileFormat;

/// <summary>Turns the merged layers into a plan, or into a list of all their problems.</summary>
internal sealed class PlanReader(PlanSection root, PlanReadOptions options)
{
    private static readonly TimeSpan MaxDuration = PlanLimits.MaxScenarioDuration;

    private readonly PlanProblems _problems = root.Problems;
    private readonly List<(Threshold Threshold, string Path, PlanSource? Source)> _thresholds = [];

    public Outcome<RunPlan> Read()
    {
        if (root.Int("format", 1, int.MaxValue) is > 1 and var format)
        {
            _problems.Add("format", root.Node.Find("format")?.Source, $"The plan has format {format}, but this Orca reads format 1: update Orca");
            return _problems.ToImmutable();
        }

        root.RejectUnknownKeys(PlanKeys.Root.Names);
        var package = Package();
        var (scenarios, workload) = Scenarios();
        var (name, target, quorum, locations) = (root.Text("name"), Target(), Quorum(), LocationReader.Read(root));
        var plan = PlanKeys.Root.Read(root, new RunPlan
        {
            Name = name ?? package?.Id ?? options.DefaultName,
            Package = package,
            Target = target,
            Quorum = quorum with { Min = Math.Max(quorum.Min, locations.Length), Max = Math.Max(quorum.Max, locations.Length) },
            Locations = locations,
            Queues = QueueReader.Read(root),
            Scenarios = scenarios,
            Workload = workload,
            TargetMetrics = TargetMetricReader.Read(root),
            Thresholds = Thresholds(),
            Parameters = ParameterReader.Read(root),
            Tags = Tags(),
        });

        plan = StartReader.Arrange(plan, root);
        var warmUp = plan.WarmUp;
        if (!_problems.Any && plan.Scenarios.RemoveAll(one => one.IsChore) is [_, ..] loads
            && loads.All(one => one.WarmUpEnd(warmUp) >= one.End))
        {
            var length = loads.Max(scenario => scenario.End - (scenario.Follows is null ? TimeSpan.Zero : scenario.StartAfter));
            _problems.Add("warmUp", root.Node.Find("warmUp")?.Source,
                $"The warm-up of {DurationText.Format(warmUp)} covers the whole load of {DurationText.Format(length)}, "
                + "so nothing would be measured",
                "Shorten the warm-up, or lengthen the load.");
        }

        foreach (var (threshold, path, source) in _problems.Any ? [] : _thresholds)
        {
            var fault = ThresholdStages.FindFault(threshold, plan) ?? ThresholdLocations.FindFault(threshold, plan);
            if ((fault ?? QueueReader.FindFault(threshold, plan) ?? TargetMetricReader.FindFault(threshold, plan)) is var (what, advice))
            {
                _problems.Add(path, source, what, advice);
            }
        }

        return _problems.Any ? _problems.ToImmutable() : plan;
    }

    public static string? ReadLink(PlanSection section, string key)
    {
        var link = section.Text(key, PlanLimits.MaxLinkLength);
        if (link is not null && !TraceSettings.IsLink(link))
        {
            section.Problems.Add(
                section.PathOf(key),
                section.Node.Find(key)!.Source,
                $"'{Redaction.ForDisplayOfAddress(link)}' isn't an http or https address with {TraceSettings.Id}",
                $"Write the address of a trace in your viewer, such as https://jaeger.example/trace/{TraceSettings.Id}.");
        }

        return link;
    }

    private PackageRequest? Package()
    {
        if (root.Has("package"))
        {
            return root.Text("package", 300) is { } text ? PackageText.Parse(text, root) : null;
        }

        if (options.Package is null && options.PackageRequired)
        {
            root.AddMissing("package", "Name the test package: \"package\": \"Acme.Shop.LoadTests@1.4.*\".");
        }

        return options.Package;
    }

    private Uri? Target()
    {
        if (root.Text("target", PlanLimits.MaxTextLength) is not { } text)
        {
            return null;
        }

        // 'localhost:8080' isn't an address, but Uri would read 'localhost' as its scheme.
        if (text.Contains("://", StringComparison.Ordinal) && Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Host.Length > 0)
        {
            return uri;
        }

        var shown = Redaction.ForDisplayOfAddress(text);
        var advice = shown.Contains("://***@", StringComparison.Ordinal) && Uri.TryCreate($"http://{text[(text.LastIndexOf('@') + 1)..]}", UriKind.Absolute, out _)
            ? "Escape the special characters in the user and the password: %23 for #, %2F for /, %3F for ?, and %40 for @."
            : "Include the scheme and the host, such as https://staging.example/ or tcp://staging.example:9000.";
        _problems.Add("target", root.Node.Find("target")!.Source, $"'{shown}' isn't an absolute address", advice);
        return null;
    }

    private Quorum Quorum()
    {
        if (root.Node.Find("quorum") is not { } value)
        {
            return Plans.Quorum.One;
        }

        if (value.Kind == JsonValueKind.Number)
        {
            return Plans.Quorum.Exactly((int)(root.ParseLong(value, "quorum", 1, PlanLimits.MaxDrones) ?? 1));
        }

        if (value.Kind != JsonValueKind.Object)
        {
            root.AddWrongType(value, "quorum", "a number of drones", "Write 3, or { \"min\": 3, \"max\": 10, \"wait\": \"20s\" }.");
            return Plans.Quorum.One;
        }

        var section = new PlanSection(value, "quorum", _problems);
        section.RejectUnknownKeys(PlanKeys.Quorum);
        if (!section.Has("min"))
        {
            section.AddMissing("min", "Write how many drones the run needs.");
        }

        var min = section.Int("min", 1, PlanLimits.MaxDrones);
        var max = section.Int("max", 1, PlanLimits.MaxDrones) ?? min;
        if (max < min)
        {
            _problems.Add("quorum.max", value.Source, $"'max' is {max}, which is less than 'min', {min}", "Raise 'max' or lower 'min'.");
        }

        return new Quorum(min ?? 1, max ?? 1, section.Time("wait", TimeSpan.Zero, MaxDuration) ?? TimeSpan.Zero);
    }

    private (ImmutableArray<Scenario> All, Scenario? Workload) Scenarios()
    {
        if (!root.Has("scenarios"))
        {
            root.AddMissing("scenarios", "Write at least one: \"scenarios\": { \"browse\": { \"load\": [ { \"users\": 20, \"for\": \"1m\" } ] } }.");
            return ([], null);
        }

        if (root.Section("scenarios") is not { } section)
        {
            return ([], null);
        }

        var count = section.Node.Members.Count;
        if (count is 0 or > PlanLimits.MaxScenarios)
        {
            _problems.Add(section.Path, section.Node.Source, $"The plan has {count} scenarios", $"Write 1 to {PlanLimits.MaxScenarios}.");
            return ([], null);
        }

        var (http, workload) = (HttpReader.Read(root, new()), new WorkloadReader(root, section));
        var scenarios = section.Node.Members.Select(member => ScenarioReader.Read(member.Key, member.Value, section, http, workload));
        return ([.. scenarios.ToList().OfType<Scenario>()], workload.Total);
    }

    private ImmutableArray<Threshold> Thresholds()
    {
        // Take the names as written, so that thresholds also know scenarios with mistakes.
        var names = root.Node.Find("scenarios")?.Members.Take(PlanLimits.MaxScenarios).Select(member => member.Key).ToList() ?? [];
        foreach (var (node, path) in root.Items("thresholds", PlanLimits.MaxThresholds))
        {
            if (node.Kind == JsonValueKind.String)
            {
                Add(root.ParseText(node, path, PlanLimits.MaxTextLength), node, path, TimeSpan.Zero, abort: false);
            }
            else if (node.Kind != JsonValueKind.Object)
            {
                root.AddWrongType(node, path, "a threshold", "Write \"checkout p99 < 250ms\", or { \"expect\": …, \"after\": …, \"abort\": … }.");
            }
            else
            {
                var section = new PlanSection(node, path, _problems);
                section.RejectUnknownKeys(PlanKeys.Threshold);

                // Version 1 called this key "that".
                var key = section.Has("that") && !section.Has("expect") ? "that" : "expect";
                if (!section.Has(key))
                {
                    section.AddMissing(key, "Write what you expect: \"expect\": \"checkout p99 < 250ms\".");
                }

                var after = section.Time("after", TimeSpan.Zero, MaxDuration) ?? TimeSpan.Zero;
                Add(section.Text(key, PlanLimits.MaxTextLength), node.Find(key), section.PathOf(key), after, section.Flag("abort") ?? false);
            }
        }

        return [.. _thresholds.Select(read => read.Threshold)];

        void Add(string? text, PlanNode? node, string path, TimeSpan after, bool abort)
        {
            if (text is null)
            {
                return;
            }

            var parsed = options.IsOfReport ? ThresholdText.Parse(text) : ThresholdText.ParseNew(text);
            if (!parsed.TryGet(out var threshold, out var problems))
            {
                foreach (var problem in problems)
                {
                    _problems.Add(path, node?.Source, problem.What.TrimEnd('.'), problem.Advice);
                }
            }
            else if (threshold.Scenario != ScenarioReader.AllScenarios && !names.Contains(threshold.Scenario))
            {
                // An endpoint such as 'GET /orders' was split at its slash.
                var isEndpoint = threshold is { Scenario: [.., ' '], Step: not null };
                var name = Redaction.ForDisplay(isEndpoint ? $"{threshold.Scenario}/{threshold.Step}" : threshold.Scenario);
                var advice = isEndpoint
                    ? $"Put the endpoint's scenario first: {names.FirstOrDefault()}/'{name}'."
                    : NearestName.Advice(threshold.Scenario, [.. names, ScenarioReader.AllScenarios]);
                _problems.Add(path, node?.Source, $"The plan has no scenario '{name}'", advice);
            }
            else
            {
                _thresholds.Add((threshold with { After = after, Abort = abort }, path, node?.Source));
            }
        }
    }

    private ImmutableSortedDictionary<string, string> Tags()
    {
        var tags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (root.Section("tags") is not { } section)
        {
            return ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        }

        if (section.Node.Members.Count > PlanLimits.MaxTags)
        {
            _problems.Add(section.Path, section.Node.Source, $"{section.Node.Members.Count} tags are more than the maximum of {PlanLimits.MaxTags}");
        }

        foreach (var (key, value) in section.Node.Members)
        {
            var path = section.PathOf(key);
            if (!NameRules.IsName(key))
            {
                _problems.Add(path, value.Source, "This isn't a valid tag name", NameRules.NameAdvice);
            }
            else if (!value.IsScalar)
            {
                section.AddWrongType(value, path, "text", "A tag is text, a number, true, or false.");
            }
            else if (value.Text.Length > PlanLimits.MaxTextLength)
            {
                _problems.Add(path, value.Source, $"The text has {value.Text.Length} characters; the maximum is {PlanLimits.MaxTextLength}");
            }
            else
            {
                tags[key] = value.Text;
            }
        }

        return tags.ToImmutable();
    }
}

/// <summary>Reads a package written as <c>Id@range</c>. Checks only the characters of the range; NuGet checks its meaning.</summary>
internal static partial class PackageText
{
    public static PackageRequest? Parse(string text, PlanSection root)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var (id, range) = at < 0 ? (text, null) : (text[..at], text[(at + 1)..]);
        if (id.Length <= 100 && Id().IsMatch(id) && (range is null || (range.Length <= 128 && Range().IsMatch(range))))
        {
            return new PackageRequest(id, range);
        }

        root.Problems.Add("package", root.Node.Find("package")?.Source, $"'{Redaction.ForDisplay(text)}' isn't a valid package", "Write Id, Id@1.4.2, Id@1.4.* or Id@[1.0,2.0).");
        return null;
    }

    [GeneratedRegex(@"\A\w+([.-]\w+)*\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Id();

    [GeneratedRegex(@"\A([0-9*][0-9A-Za-z.*+-]*|[\[(][0-9A-Za-z.*+, -]*[\])])\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Range();
}

/// <summary>Checks that the location of a threshold is one of the plan. Without any, only the drones know theirs.</summary>
internal static class ThresholdLocations
{
    /// <summary>Returns what is wrong and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan)
    {
        var known = plan.Locations.Select(location => location.Name).ToList();
        if (threshold.Location is not { } name || known.Count == 0 || known.Contains(name))
        {
            return null;
        }

        return ($"'{Redaction.ForDisplay(threshold.Text)}' names the location '{Redaction.ForDisplay(name)}', which the plan doesn't have",
            NearestName.Advice(name, known));
    }
}
