using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Orca.Hosting;

/// <summary>The keys that only Orca 1.0 had in the configuration section <c>Orca</c>.</summary>
internal sealed class LegacyOptions
{
    public const string SwarmKeyRefusal =
        "Orca:SwarmKey is set, but Orca no longer signs the messages of a swarm: protect Redis with Orca:Redis:Password and Orca:Redis:Tls, then remove the key.";

    public bool Quiet { get; set; }

    public string? SwarmKey { get; set; }

    public bool SeparateCaches { get; set; }

    public int? KillDrone { get; set; }

    public TimeSpan KillDroneAt { get; set; } = TimeSpan.FromSeconds(10);

    public static bool IsKey(string path) =>
        typeof(LegacyOptions).GetProperties().Any(option => path.Equals($"{OrcaOptions.Section}:{option.Name}", StringComparison.OrdinalIgnoreCase));

    /// <summary>Lets a host use these keys, and the options types of Orca 1.0.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var options = services.AddOptions<OrcaOptions>().Configure<IConfiguration>(Bind);
        Forward<OrcaLeaderOptions>(options);
        Forward<OrcaDroneOptions>(options);
        Forward<OrcaSwarmOptions>(options);
        options.PostConfigure<ILogger<OrcaOptions>>(Warn).Validate(current => string.IsNullOrWhiteSpace(current.Legacy.SwarmKey), SwarmKeyRefusal);
    }

    private static void Bind(OrcaOptions current, IConfiguration configuration)
    {
        configuration.Bind(OrcaOptions.Section, current.Legacy);
        if (current.Legacy.Quiet && configuration[$"{OrcaOptions.Section}:{nameof(OrcaOptions.Console)}"] is null)
        {
            current.Console = ConsoleOutput.Verdict;
        }
    }

    private static void Forward<TOptions>(OptionsBuilder<OrcaOptions> options)
        where TOptions : OrcaMemberOptions, new()
    {
        options.Services.AddTransient<IOptionsFactory<TOptions>, ReadingFactory<TOptions>>();
        options.PostConfigure<IServiceProvider>((current, services) => new WritingFactory<TOptions>(current, services).Create(Options.DefaultName));
    }

    private static void Warn(OrcaOptions current, ILogger logger)
    {
        if (current.Legacy.SeparateCaches)
        {
            HostingLog.NoEffect(logger, nameof(SeparateCaches), "run each drone in a separate process with its own Orca:Cache");
        }

        if (current.Legacy.KillDrone is not null)
        {
            HostingLog.NoEffect(logger, nameof(KillDrone), "start drones with 'orca drone', and kill one of these processes");
        }
    }

    /// <summary>Serves <c>IOptions&lt;OrcaLeaderOptions&gt;</c> and the like.</summary>
    private sealed class ReadingFactory<TOptions>(IOptions<OrcaOptions> current) : IOptionsFactory<TOptions>
        where TOptions : OrcaMemberOptions, new()
    {
        public TOptions Create(string name) => new() { Current = current.Value };
    }

    /// <summary>Applies <c>services.Configure&lt;OrcaLeaderOptions&gt;</c> and the like.</summary>
    private sealed class WritingFactory<TOptions>(OrcaOptions current, IServiceProvider services) : OptionsFactory<TOptions>(
        services.GetServices<IConfigureOptions<TOptions>>(), services.GetServices<IPostConfigureOptions<TOptions>>(), services.GetServices<IValidateOptions<TOptions>>())
        where TOptions : OrcaMemberOptions, new()
    {
        protected override TOptions CreateInstance(string name) => new() { Current = current };
    }
}

public sealed partial class OrcaOptions
{
    internal LegacyOptions Legacy { get; } = new();
}
