using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting.Configuration;
using Orca.Hosting.Telemetry;

namespace Orca.Hosting.Commands;

/// <summary>
/// A package that is loaded by its name when an option asks for it, so that other programs don't carry its dependencies.
/// </summary>
/// <remarks>
/// Each has the method <c>NAME.EntryPoint.Add(OrcaLeaderBuilder, IConfiguration)</c>, which adds its services.
/// A program can get the package from a tool of another release, so that signature never changes.
/// </remarks>
internal sealed record OptionalPackage(string Name, CommandOption Option)
{
    public static readonly OptionalPackage OpenTelemetry = new("Orca.OpenTelemetry", RunOptions.Otlp) { CanBorrow = File.Exists };

    // These use internal types, so only the program's own release fits.
    public static readonly OptionalPackage Dashboard = new("Orca.Dashboard", RunOptions.Live);
    public static readonly OptionalPackage Elasticsearch =
        new("Orca.Elasticsearch", RunOptions.Elastic) { CanBorrow = ReleaseAssemblies.IsOfThisRelease };

    /// <summary>Gets whether the tool's file fits if the program lacks the package, or null to never use that file.</summary>
    private Func<string, bool>? CanBorrow { get; init; }

    /// <summary>Adds the package's services, with the settings that have a value. Returns a problem if the package is missing.</summary>
    public Problem? AddTo(OrcaLeaderBuilder leader, params (string Key, string? Value)[] settings)
    {
        if (Load() is not { } package)
        {
            var withTool = StartingTool.Folder is null ? "Start the test with 'orca run'" : $"Update the tool to {OrcaVersion.Number}";
            var otherWay = CanBorrow is null ? "Add it to the project" : withTool;
            return new($"'{Option.Name}' needs the package {Name}.")
            {
                Advice = $"{otherWay}, or add '#:package {Name}@{OrcaVersion.Number}'.",
            };
        }

        var given = settings.Where(setting => setting.Value is not null).ToDictionary();
        var add = package.GetType($"{Name}.EntryPoint")?.GetMethod("Add")!.CreateDelegate<Action<OrcaLeaderBuilder, IConfiguration>>();
        (add ?? LegacyEntryPoint.Of(package))(leader, new ConfigurationBuilder().AddInMemoryCollection(given).Build());
        return null;
    }

    private Assembly? Load()
    {
        try
        {
            return Assembly.Load(Name);
        }
        catch (FileNotFoundException)
        {
            var file = StartingTool.Folder is { } tool ? Path.Combine(tool, $"{Name}.dll") : null;
            return file is not null && CanBorrow?.Invoke(file) == true ? Assembly.LoadFrom(file) : null;
        }
    }
}

/// <summary>Stands in for the entry point that the optional packages of Orca 2.0 and 2.1 lack.</summary>
internal static class LegacyEntryPoint
{
    public static Action<OrcaLeaderBuilder, IConfiguration> Of(Assembly package) => (leader, settings) =>
    {
        if (package.GetType("Orca.OpenTelemetry.OtlpExporter") is { } exporter)
        {
            var address = new Uri(settings["Url"]!);
            leader.Services.AddSingleton(services => (IMetricsExporter)ActivatorUtilities.CreateInstance(services, exporter, address));
            return;
        }

        var configure = typeof(Action<>).MakeGenericType(package.GetType("Orca.Elasticsearch.ElasticsearchOptions", throwOnError: true)!);
        package.GetType("Orca.Hosting.OrcaElasticsearchExtensions")!.GetMethod("AddElasticsearch", [typeof(OrcaLeaderBuilder), configure])!
            .Invoke(null, [leader, (Action<object>)settings.Bind]);
    };
}
