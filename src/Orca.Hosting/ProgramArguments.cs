using System.Globalization;
using System.Text.Json;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>The arguments of a program that is a load test: Orca's options, and the parameters that the test declares.</summary>
internal sealed class ProgramArguments
{
    private const string HelpAdvice = "'-- --help' lists the options.";

    private static readonly (string Name, string Value, string Help)[] Known =
    [
        ("target", "url", "The address of the system under load."),
        ("once", "", "Run one iteration of each scenario, and show each step."),
        ("drones", "n", "How many drones to start in this process, 1 to 100. Default: 1."),
        ("set", "path=value", "Any setting of the plan, such as scenarios.browse.load[0].for=10s. Can be repeated."),
        ("out", "folder", "The folder for reports. Default: orca-reports."),
        ("open", "", "Open the report in your browser at the end."),
        ("quiet", "", "Show only the verdict."),
        ("redis", "host:port", "Run on the drones of a swarm. Start it with 'orca run' instead of 'dotnet run'."),
        ("quorum", "n", "How many drones of the swarm the run needs."),
        ("help", "", "Show this help."),
    ];

    // dotnet pack uses it to create the orca.json of the package.
    private const string WritePlan = "write-plan";

    private readonly List<KeyValuePair<string, string>> _given = [];
    private readonly List<(string Name, string Default)> _declared = [];
    private readonly List<Problem> _problems = [];

    public ProgramArguments(string[] args)
    {
        for (var i = 0; i < args.Length; i++)
        {
            if (!args[i].StartsWith("--", StringComparison.Ordinal) || args[i].Length == 2)
            {
                _problems.Add(new Problem($"'{args[i]}' isn't an option.") { Advice = HelpAdvice });
                continue;
            }

            var (name, value) = args[i][2..].Split('=', 2) is [var before, var after] ? (before, after) : (args[i][2..], null);
            var isFlag = Known.Any(option => option.Name == name && option.Value.Length == 0);
            if (isFlag && value is not null)
            {
                _problems.Add(new Problem($"'--{name}' takes no value."));
            }
            else if (!isFlag && value is null && (i + 1 == args.Length || args[i + 1].StartsWith("--", StringComparison.Ordinal)))
            {
                // An unknown option is reported as such, not for its missing value.
                _given.Add(new(name, ""));
                if (name == WritePlan || Known.Any(option => option.Name == name))
                {
                    _problems.Add(new Problem($"'--{name}' has no value.") { Advice = HelpAdvice });
                }
            }
            else
            {
                _given.Add(new(name, value ?? (isFlag ? "true" : args[++i])));
            }
        }
    }

    public int? Drones => GetNumber("drones");

    public bool IsQuiet => Has("quiet");

    public bool IsOnce => Has("once");

    public bool OpensReport => Has("open");

    public bool AsksForHelp => Has("help");

    public string? Out => GetValue("out");

    /// <summary>The servers of the swarm, or null to run in this process.</summary>
    public string? Redis => GetValue("redis");

    /// <summary>The file to write the plan to instead of running it, or null.</summary>
    public string? PlanFile => GetValue(WritePlan);

    /// <summary>Declares a parameter of the test, and gets its value.</summary>
    public T Declare<T>(string name, T defaultValue)
        where T : IParsable<T>
    {
        _declared.Add((name, string.Create(CultureInfo.InvariantCulture, $"{defaultValue}")));
        if (GetValue(name) is not { } text)
        {
            return defaultValue;
        }

        if (T.TryParse(text, CultureInfo.InvariantCulture, out var value))
        {
            return value;
        }

        _problems.Add(text.Length == 0
            ? new Problem($"'--{name}' has no value.") { Advice = $"The default is {defaultValue}." }
            : new Problem($"'--{name} {text}' isn't a valid {typeof(T).Name}.") { Advice = $"The default is {defaultValue}." });
        return defaultValue;
    }

    /// <summary>Finds all problems of the arguments. Call it after all parameters are declared.</summary>
    public IReadOnlyList<Problem> Check()
    {
        string[] names = [.. Known.Select(option => option.Name), .. _declared.Select(parameter => parameter.Name)];
        List<Problem> problems =
        [
            .. _problems,
            .. _given.Select(pair => pair.Key).Distinct().Except([.. names, WritePlan])
                .Select(name => new Problem($"Unknown option '--{name}'.") { Advice = NearestName.Find(name, names) is { } nearest ? $"Did you mean '--{nearest}'?" : HelpAdvice }),
            .. _declared.Select(parameter => parameter.Name).Where(name => name == WritePlan || Known.Any(option => option.Name == name))
                .Select(name => new Problem($"The parameter '{name}' has the name of an option.") { Advice = "Rename it." }),
        ];
        foreach (var (name, most) in (ReadOnlySpan<(string, int)>)[("drones", DroneOptionsRules.MostDrones), ("quorum", int.MaxValue)])
        {
            if (GetValue(name) is { Length: > 0 } text && DroneOptionsRules.CheckNumber($"--{name} {text}", GetNumber(name), most) is { } problem)
            {
                problems.Add(problem);
            }
        }

        if (Redis is null && Has("quorum"))
        {
            problems.Add(new Problem("'--quorum' is for a swarm.") { Advice = "Use --drones to start several drones in this process." });
        }

        if (Redis is not null && (Has("drones") || IsOnce))
        {
            problems.Add(new Problem($"'--{(IsOnce ? "once" : "drones")}' runs in this process, and '--redis' on a swarm.") { Advice = "Use only one of them." });
        }

        return problems;
    }

    /// <summary>Reads the settings that override the plan.</summary>
    public Outcome<PlanLayer> ReadSettings()
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var set in _given.Where(pair => pair is { Key: "set", Value.Length: > 0 }).Select(pair => pair.Value))
        {
            if (set.Split('=', 2) is not [{ Length: > 0 } path, var value])
            {
                return new Problem($"'--set {set}' has no value.") { Advice = "Write it as path=value." };
            }

            settings[path] = value;
        }

        if (GetValue("target") is { } target)
        {
            // Quoted, because a setting that looks like a number is read as one.
            settings["target"] = $"\"{JsonEncodedText.Encode(target)}\"";
        }

        if (GetNumber("quorum") is { } quorum)
        {
            settings["quorum"] = quorum.ToString(CultureInfo.InvariantCulture);
        }

        return PlanLayer.FromSettings("command line", settings);
    }

    public string FormatHelp(string program) => string.Join(Environment.NewLine,
    [
        $"Usage: dotnet run {(program == "." ? "--" : program)} [options]",
        "",
        .. _declared.Select(parameter => FormatOption(parameter.Name, "value", $"Default: {Redaction.HideCredentials(parameter.Name, parameter.Default)}")),
        .. Known.Select(option => FormatOption(option.Name, option.Value, option.Help)),
    ]);

    private static string FormatOption(string name, string value, string help) => $"  {$"--{name}{(value.Length > 0 ? $" <{value}>" : "")}",-24}{help}";

    private string? GetValue(string name) => _given.LastOrDefault(pair => pair.Key == name).Value;

    private bool Has(string name) => GetValue(name) is not null;

    private int? GetNumber(string name) => int.TryParse(GetValue(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
