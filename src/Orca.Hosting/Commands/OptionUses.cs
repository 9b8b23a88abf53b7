using System.CommandLine;
using Orca.Hosting.Experiments;
using Orca.Hosting.Registration;
using static Orca.Hosting.Commands.RunOptions;

namespace Orca.Hosting.Commands;

/// <summary>Warns of options that a command accepts, but that have no effect beside its other arguments.</summary>
internal static class OptionUses
{
    public const string NoPackage = "this process fetches no package";
    public const string NoStore = "nothing is stored without --elastic";

    /// <summary>Warns of those of the options that the command line has.</summary>
    public static void Warn(ParseResult parsed, string reason, params IEnumerable<CommandOption> options) =>
        Warn([.. options.Where(parsed.Has).Select(option => option.Name)], reason);

    /// <summary>Warns of the options that a leader doesn't use.</summary>
    public static void WarnOfUnused(ParseResult? parsed, HostRoles host, IExperiment? experiment)
    {
        // A program that only writes its plan is started again for the run.
        if (parsed is null || parsed.Has(ProgramArguments.WritePlan))
        {
            return;
        }

        var options = host.Options;
        var hasNoPackage = !host.Starts || (host.MakesPlan && !(host.IsProgram && host.HasRedis));
        var hasRevision = experiment is ComparisonExperiment comparison && !ComparisonExperiment.IsAddress(comparison.Baseline);
        WarnIf(!host.Starts, "the run that this leader takes over has its plan already", Plan);
        WarnIf(options.Once, "--once runs one iteration", [Rate, Users, Iterations, For]);
        if (options.Once && parsed.GetAll(Threshold).All(text => !text.Contains("errors", StringComparison.Ordinal)))
        {
            Warn(parsed, "--once only asks thresholds which failed requests they allow", Threshold);
        }

        WarnIf(options.Once, "--once shows its steps instead of a report", [Out, Open, Quiet, Prometheus]);
        WarnIf(experiment is CapacityExperiment, "a search chooses its own load", [Rate, Users, Iterations, For]);
        WarnIf(experiment is LeakExperiment, "a leak test runs rounds of iterations", [Rate, For, Threshold, CountWork, DiagnoseOtlp]);
        WarnIf(experiment is ComparisonExperiment && !hasRevision, "the baseline isn't a git revision", ServiceOptions.Baseline);
        WarnIf(!options.CountWork, "the comparison has no --count-work", ExperimentOptions.Counts);
        WarnIf(hasNoPackage && !options.WatchesTarget, NoPackage, RunOptions.Packages);
        WarnIf(!host.HasStore, NoStore, [Kibana]);
        WarnIf(host.IsLocalProgram && parsed.Get(Quorum) != $"{options.Drones}", "a local program uses all its --drones", [Quorum]);
        Warn([.. FindReplacedSettings(parsed)], "another option sets the same");

        void WarnIf(bool isUnused, string reason, CommandOption[] unused) => Warn(parsed, reason, isUnused ? unused : []);
    }

    // Options such as --target are settings too, and win wherever they stand.
    private static IEnumerable<string> FindReplacedSettings(ParseResult parsed)
    {
        var given = new OrcaOptions();
        parsed.GetAll(Set).ToList().ForEach(setting => Set.Apply!(given, setting));
        var applied = given.Set.Count == 0 ? given : parsed.Apply(new());
        return given.Set.Where(setting => !Keeps(applied.Set[setting.Key].Trim('"'), setting.Value.Trim('"')))
            .Select(setting => $"{Set.Name} {setting.Key}");

        // An option that can be repeated, such as --resolve, appends its value after a space.
        static bool Keeps(string applied, string given) => $"{applied} ".StartsWith($"{given} ", StringComparison.Ordinal);
    }

    private static void Warn(string[] names, string reason)
    {
        if (names.Length > 0)
        {
            Console.Error.WriteLine($"Warning: {KeyUses.Describe([.. names.Select(name => $"'{PlainText.OneLine(name)}'")], reason)}");
        }
    }
}
