using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Configuration;

/// <summary>Binds options to a section of the configuration, whose values can be written as on the command line: <c>3s</c>, <c>yes</c>, or <c>1,000</c>.</summary>
internal static class ConfiguredValues
{
    public static void BindValues<TOptions>(this OptionsBuilder<TOptions> builder, string section)
        where TOptions : class
    {
        builder.Services.AddSingleton<IOptionsChangeTokenSource<TOptions>, ConfigurationChangeTokenSource<TOptions>>();
        builder.Configure<IConfiguration>((options, configuration) => Bind(configuration.GetSection(section), options));
    }

    /// <summary>Reads the section <c>Orca</c> from environment variables.</summary>
    public static IConfigurationSection FromEnvironment() =>
        new ConfigurationBuilder().AddEnvironmentVariables().Build().GetSection(OrcaOptions.Section);

    /// <summary>Binds the values of a section, or only some of its keys.</summary>
    public static TOptions Bind<TOptions>(IConfigurationSection section, TOptions options, string[]? keys = null)
        where TOptions : class
    {
        var chosen = keys?.SelectMany(key => section.GetSection(key).AsEnumerable()).Where(pair => pair.Value is not null);
        var values = new ConfigurationBuilder().AddInMemoryCollection(chosen ?? section.AsEnumerable()).Build().GetSection(section.Path);
        foreach (var value in values.GetChildren().Where(child => child.Value is not null))
        {
            var property = typeof(TOptions).GetProperty(value.Key, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase);
            value.Value = Rewrite(value.Value!, property?.PropertyType);
        }

        // The binder also sets a property without a key, to its own value. That would fix TLS before a flag has named the server.
        var redis = string.IsNullOrEmpty(values[nameof(RedisOptions.Tls)]) ? options as RedisOptions : null;
        var given = redis?.GivenTls;
        values.Bind(options);
        redis?.GivenTls = given;

        // The binder turns a nested key such as Set:http:timeout into a setting without a value. The host warns of that key.
        var settings = (options as OrcaOptions)?.Set;
        foreach (var empty in values.GetSection(nameof(OrcaOptions.Set)).GetChildren().Where(setting => setting.Value is null))
        {
            settings?.Remove(empty.Key);
        }

        return options;
    }

    // What the converter can't read is left to the binder, whose error names the key.
    private static string Rewrite(string text, Type? type) =>
        type == typeof(bool) ? Rewrite<bool>(text)
        : type == typeof(TimeSpan) ? Rewrite<TimeSpan>(text)
        : type == typeof(int) || type == typeof(long) || type == typeof(long?) ? Rewrite<long>(text)
        : text;

    private static string Rewrite<T>(string text)
        where T : IParsable<T> =>
        ValueText.TryParse<T>(text, out var value, out _) ? string.Create(CultureInfo.InvariantCulture, $"{value}") : text;
}
