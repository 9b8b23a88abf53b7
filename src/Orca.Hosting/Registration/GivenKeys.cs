using System.Collections;
using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace Orca.Hosting.Registration;

/// <summary>Lists the keys below <c>Orca</c> that a user has set, such as <c>Drones</c> or <c>Redis:Password</c>.</summary>
internal static class GivenKeys
{
    /// <summary>Lists the options that differ from their defaults, which a host's code can have set too.</summary>
    public static IEnumerable<string> Of(OrcaOptions options)
    {
        var defaults = new OrcaOptions();
        return typeof(OrcaOptions).GetProperties()
            .Where(key => key.GetValue(options) is var value && (value is ICollection items ? items.Count > 0 : Differs(value, key)))
            .Select(key => key.Name);

        bool Differs(object? value, PropertyInfo key) =>
            value is PrometheusOptions server ? server.IsSet : value is not "" && !Equals(value, key.GetValue(defaults));
    }

    /// <summary>Lists the keys of a part of the configuration, such as <c>Redis</c>, that have a value.</summary>
    public static IEnumerable<string> Of(IConfigurationSection orca, string part) =>
        orca.GetSection(part).GetChildren().Where(key => FindValues(key).Any()).Select(key => $"{part}:{key.Key}");

    /// <summary>Describes each value that .NET skips when it binds options, because its key has too few or too many parts.</summary>
    public static IEnumerable<string> FindMisshapen<TOptions>(IConfigurationSection section) =>
        from key in typeof(TOptions).GetProperties()
        where key.PropertyType != typeof(PrometheusOptions)
        let item = key.PropertyType.IsInterface ? NameItem(key.PropertyType) : ""
        let right = $"{section.Path}:{key.Name}{item}"
        from path in FindValues(section.GetSection(key.Name))
        where path.AsSpan().Count(':') != right.AsSpan().Count(':')
        select $"{path} has no effect. Write it as {right}{(key.Name == nameof(OrcaOptions.Set) ? ", with dots in the name" : "")}.";

    private static string NameItem(Type collection) => collection.GenericTypeArguments.Length == 1 ? ":0" : ":NAME";

    private static IEnumerable<string> FindValues(IConfigurationSection section) =>
        section.AsEnumerable().Where(pair => !string.IsNullOrWhiteSpace(pair.Value)).Select(pair => pair.Key);
}
