using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Services;

/// <summary>Puts together the variables that a service gets on top of Orca's own. Both sides of a comparison share them.</summary>
/// <param name="Settings">What the user has set.</param>
/// <param name="Profile">The launch profile in the working tree.</param>
/// <param name="Hook">The path of Orca's startup hook, or null. With it, counts are steady, and times are meaningless.</param>
internal sealed record ServiceEnvironment(ServiceSettings Settings, LaunchProfile Profile, string? Hook)
{
    private const string Hooks = "DOTNET_STARTUP_HOOKS";

    // They name other ports than Orca's, on which another instance may be running.
    private static readonly string[] Addresses =
        ["DOTNET_URLS", "ASPNETCORE_HTTP_PORTS", "ASPNETCORE_HTTPS_PORTS", "ASPNETCORE_HTTPS_PORT"];

    /// <summary>Gets whether the service's JIT may lack a switch for inlining alone.</summary>
    private bool IsBeforeDotnet10 { get; init; }

    /// <summary>Adapts the variables to the runtime of the working tree's build.</summary>
    public ServiceEnvironment For(ServiceBuild build) => this with { IsBeforeDotnet10 = build.Program.IsBeforeDotnet10() };

    /// <summary>Returns the variables of the command that prepares a start. Null removes one.</summary>
    public Dictionary<string, string?> ForPrepare()
    {
        Dictionary<string, string?> variables = new(GitRepository.Variables)
        {
            ["DOTNET_ROOT"] = Environment.GetEnvironmentVariable("DOTNET_ROOT") ?? Path.GetDirectoryName(ChildHost.FindDotnet()),
        };
        Add(variables, Profile.Variables);
        Add(variables, Settings.Variables);
        return variables;
    }

    /// <summary>Returns the variables of the service. Null removes one.</summary>
    public Dictionary<string, string?> ForService(int port)
    {
        var variables = ForPrepare();
        Array.ForEach(Addresses, name => variables[name] = null);
        variables["ASPNETCORE_URLS"] = $"http://localhost:{port}";
        Add(variables, Settings.Variables);
        if (Hook is not null)
        {
            var others = variables.GetValueOrDefault(Hooks) ?? Environment.GetEnvironmentVariable(Hooks);
            variables[Hooks] = string.IsNullOrEmpty(others) ? Hook : $"{others}{Path.PathSeparator}{Hook}";

            // The JIT stays at its first tier. Later tiers remove allocations and inline methods, at times that vary.
            variables["DOTNET_TieredCompilation"] = "1";
            variables["DOTNET_TC_CallCountingDelayMs"] = "FFFFFF";
            variables["DOTNET_TieredPGO"] = "0";

            // Compiled expressions are optimized at once, and would inline a controller's actions, which then seem never to run.
            variables[IsBeforeDotnet10 ? "DOTNET_JITMinOpts" : "DOTNET_JitNoInline"] = "1";
        }

        return variables;
    }

    private static void Add(Dictionary<string, string?> variables, IReadOnlyDictionary<string, string> more)
    {
        foreach (var (name, value) in more)
        {
            variables[name] = value;
        }
    }
}
