using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Sources;
using Orca.Plans;
using Orca.Results.Text;
using Orca.Tool.Output;
using Orca.Tool.Translating;

namespace Orca.Tool.Commands;

/// <summary><c>orca validate</c>: checks a plan without running it.</summary>
internal sealed class ValidateCommand : ToolCommand
{
    private readonly Argument<string> _source = RunSource.CreateArgument("A URL, a .http file, a load.cs, a");

    public ValidateCommand()
        : base(
            "validate",
            "Checks a plan, and that its package contains the tests that it names. Runs nothing.",
            "orca validate .",
            "orca validate orca.json --environment staging",
            "orca validate Acme.Shop.LoadTests@1.4.* --set quorum=10 --json")
    {
        Arguments.Add(_source);
        this.AddOptions([.. RequestOptions.ForFile, .. RunOptions.Plan, .. RunOptions.Packages, RunOptions.Json]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (!RunSource.Read(parsed.GetValue(_source)!, parsed, HandlerReader.Read).TryGet(out var source, out var problems)
            || !(await source.PackAsync(isRelease: false, ct).ConfigureAwait(false)).TryGet(out source, out problems))
        {
            return output.Problems(problems);
        }

        OptionUses.Warn(parsed, OptionUses.NoPackage, source.Requests is null ? [] : RunOptions.Packages);
        var options = source.Apply(CommandHost.ReadPackageOptions(parsed));
        if (!(source.Requests?.BuildPlan(options) ?? await new ConfiguredRun(options, TimeProvider.System).ReadPlanAsync(ct).ConfigureAwait(false)).TryGet(out var plan, out problems))
        {
            return output.Problems(problems);
        }

        foreach (var warning in HttpAuth.FindWarnings(plan).Concat(plan.AllWarnings))
        {
            await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
        }

        string[] scenarios = [.. plan.Scenarios.Select(scenario => scenario.Name)];
        return output.Result(
            new(plan.Name, plan.Package?.ToString(), scenarios, plan.Quorum.Min, plan.ExpectedDuration.TotalMilliseconds),
            ToolJsonContext.Default.ValidDocument,
            $"The plan '{plan.Name}' is valid: {Figures.Count(scenarios.Length, "scenario")} ({string.Join(", ", scenarios)}), "
            + $"{DurationText.Format(plan.ExpectedDuration)}, {Figures.Count(plan.Quorum.Min, "drone")}.");
    }
}
