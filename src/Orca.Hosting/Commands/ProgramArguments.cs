using System.CommandLine;
using System.Globalization;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Runs.Leading;

namespace Orca.Hosting.Commands;

/// <summary>The arguments of a program that is a load test. Its parameters take their values first; the rest are <see cref="RunOptions"/>.</summary>
internal sealed class ProgramArguments(string[] args, string folder = ".")
{
    public static readonly CommandOption Help = new("--help -h -?", null, "Show this help.");
    public static readonly CommandOption WritePlan = new("--write-plan", "file", "Check the options, and write the plan to a file instead of running it.");

    private const string HelpAdvice = "'-- --help' lists the options.";

    // A parameter wins over any other option of its name. Never add to this list: existing programs may use the name.
    private static readonly string[] Reserved = ["target", "once", "drones", "set", "out", "open", "quiet", "redis", "quorum", "help", "write-plan"];

    private readonly string _command = args is [ExperimentOptions.Find or ExperimentOptions.Leaks, ..] ? args[0] : "load-test";
    private readonly List<string> _rest = [.. args is [ExperimentOptions.Find or ExperimentOptions.Leaks, .. var rest] ? rest : args];
    private readonly OrderedDictionary<string, (string Default, string? Given)> _declared = [];
    private readonly List<Problem> _problems = [];

    /// <summary>Gets how a program's arguments are split. The tool must split those that it passes on alike.</summary>
    public static ParserConfiguration Syntax => new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    private CommandOption[] Options => [.. ExperimentOptions.List(_command), WritePlan, Help];

    /// <summary>Removes an option from a list of arguments. Returns its last value, an empty text if it has none, or null if it isn't there.</summary>
    public static string? Take(List<string> arguments, string name, bool isSwitch = false)
    {
        string? value = null;
        while (arguments.FindIndex(argument => argument.Split('=')[0] == name) is >= 0 and var at)
        {
            var takesNext = arguments[at] == name && arguments.ElementAtOrDefault(at + 1)?.StartsWith(isSwitch ? "-" : "--", StringComparison.Ordinal) == false;
            value = takesNext ? arguments[at + 1] : arguments[at] != name ? arguments[at][(name.Length + 1)..] : isSwitch ? "true" : "";
            arguments.RemoveRange(at, takesNext ? 2 : 1);
        }

        return value;
    }

    // Tests may expect .NET's usual text, but for times it leaves out seconds, fractions, or the zone.
    public static string FormatParameter<T>(T value)
        where T : IParsable<T>
    {
        var (usual, exact) = (string.Create(CultureInfo.InvariantCulture, $"{value}"), ValueText.Format(value));
        return value is TimeOnly or DateTime or DateTimeOffset && !(ValueText.TryParse<T>(usual, out var read, out _) && ValueText.Format(read) == exact) ? exact : usual;
    }

    // A drone's zone must not change a time. Only a DateTime that was local on the leader, and so has an offset, stays local.
    public static Notation NotationOf<T>(string text) => new() { IsLocalTime = typeof(T) == typeof(DateTime) && !text.EndsWith('Z') };

    public ParseResult Parse() => new Command(_command).AddOptions(Options).Parse(_rest, Syntax);

    /// <summary>Declares a parameter of the test, and gets its value: from its option, or from a setting of the plan.</summary>
    public T Declare<T>(string name, T defaultValue)
        where T : IParsable<T>
    {
        if (Reserved.Contains(name))
        {
            _problems.Add(new Problem($"The parameter '{name}' has the name of an option.") { Advice = "Rename it." });
            return defaultValue;
        }

        // A search keeps its own options, so that a parameter can't take away its maximum.
        var isOfSearch = _command == ExperimentOptions.Find
            && Array.Exists(ExperimentOptions.Search, option => option.Name == $"--{name}");
        var own = isOfSearch ? null : Take(_rest, $"--{name}", defaultValue is bool);
        var (shown, given) = _declared[$"--{name}"] =
            (Redaction.HideCredentials(name, ValueText.Format(defaultValue)), own ?? _declared.GetValueOrDefault($"--{name}").Given);
        if ((given ?? FindSetting(name)) is not { } text)
        {
            return defaultValue;
        }

        if (ValueText.TryParse<T>(text, out var value, out var fault))
        {
            return value;
        }

        _problems.Add(new Problem(text.Length == 0 ? $"'--{name}' has no value." : $"'{(given is null ? $"{name}=" : $"--{name} ")}{text}' {fault}") { Advice = $"The default is {shown}." });
        return defaultValue;
    }

    /// <summary>Finds all problems of the arguments. Call it after all parameters are declared.</summary>
    public IReadOnlyList<Problem> Check()
    {
        var parsed = Parse();
        string[] names = [.. _declared.Keys, .. Options.Select(option => option.Name)];
        var unknown = parsed.UnmatchedTokens.Where(token => token.StartsWith("--", StringComparison.Ordinal)).Select(token => token.Split('=')[0]).Distinct().ToList();
        IEnumerable<Problem> problems =
            unknown.Count > 0 ? unknown.Select(name => ExplainUnknown(name, names))
            : parsed.FindSplitValue() is { } split ? [split]
            : parsed.UnmatchedTokens is [var stray, ..] ? [new Problem($"'{stray}' isn't an option.") { Advice = HelpAdvice }]
            : parsed.Errors.Count > 0 ? parsed.Errors.Select(error => new Problem(error.Message) { Advice = error.Message.EndsWith("has no value.", StringComparison.Ordinal) ? HelpAdvice : null })
            : RunOptions.CheckPlace(parsed) is { } misplaced ? [misplaced] : [];
        return [.. _problems, .. problems];
    }

    private static Problem ExplainUnknown(string option, string[] known) => option == RunOptions.Server.Name
        ? RunOptions.ServerNeedsPackage
        : new($"Unknown option '{option}'.") { Advice = OptionAdvice.For(option, known) ?? HelpAdvice };

    /// <summary>Reads the layers that override the plan: the environment's file, then the options.</summary>
    public Outcome<PlanLayer[]> ReadOverrides()
    {
        var options = Parse().Apply(new());
        List<PlanLayer> layers = [.. PlanLayer.WarnOfUnused(folder, "orca.json", "Set them in the program, or with --threshold.")];
        if (options.Environment is { } environment
            && RunPreparation.ReadEnvironment(Path.Combine(folder, "orca.json"), environment, layers, "orca.json") is { } unreadable)
        {
            return unreadable;
        }

        return ConfiguredRun.ReadOverrides(options).TryGet(out var overrides, out var problems)
            ? layers.Concat(overrides).ToArray()
            : problems;
    }

    /// <summary>Returns whether a parameter got its value from an argument.</summary>
    public bool Sets(string name) => (_declared.GetValueOrDefault($"--{name}").Given ?? FindSetting(name)) is not null;

    /// <summary>Warns of each scenario that has another value for a declared parameter than the program got.</summary>
    public IEnumerable<string> WarnOfOwnValues(RunPlan plan) =>
        from name in _declared.Keys.Select(option => option[2..])
        from scenario in plan.Scenarios
        where scenario.Parameters.TryGetValue(name, out var own) && own != plan.Parameters.GetValueOrDefault(name)
        select $"scenarios.{scenario.Name}.parameters.{name} has no effect on test.Parameter(\"{name}\"), "
            + $"which has one value for all scenarios. Set parameters.{name} instead, or read user.Context.Parameters.";

    public string FormatHelp(string program)
    {
        var start = $"dotnet run {(program == "." ? "" : $"{program} ")}--";
        var search = $"{start} {ExperimentOptions.Find} --until \"p99 < 200ms\" --max 2000";
        HelpSection[] sections =
        [
            new("Parameters", [.. _declared.Select(one => new HelpRow($"{one.Key} <value>", $"Default: {one.Value.Default}"))]),
            .. CommandHelp.Group(Options.Where(option => !_declared.ContainsKey(option.Name)).Select(option => option.Create())),
        ];
        if (_command == ExperimentOptions.Leaks)
        {
            return CommandHelp.Format(
                $"{start} {_command} [options]", ExperimentOptions.LeaksDescription, [$"{start} {_command}"], sections);
        }

        if (_command == ExperimentOptions.Find)
        {
            return CommandHelp.Format(
                $"{start} {ExperimentOptions.Find} [options]", ExperimentOptions.FindDescription, [search], sections);
        }

        string[] examples = [$"{start} --once", $"{start} --target http://localhost:5490/ --open", search];
        return CommandHelp.Format($"{start} [options]", "Runs this load test. For a swarm, start it with 'orca run'.", examples, sections);
    }

    private string? FindSetting(string name) => _rest.Count > 0 && ReadOverrides().TryGet(out var layers, out _)
        ? layers.Select(layer => PlanJson.Parse(layer, 0, new()) is { Kind: System.Text.Json.JsonValueKind.Object } root ? ParameterReader.Read(new(root, "", new())).GetValueOrDefault(name) : null)
            .LastOrDefault(value => value is not null)?.Text
        : null;
}
