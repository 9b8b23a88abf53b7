using System.Reflection;
using Orca.Dashboard;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Swarm.Redis;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

public sealed class ConfigurationPageTests
{
    [Fact]
    public void Keys_OfTheOptionsTypes_AreOnThePage() => Check(
        "reference/configuration",
        List<OrcaOptions>(OrcaOptions.Section),
        List<RedisOptions>(RedisOptions.Section),
        List<DashboardOptions>(DashboardOptions.Section),
        List<ElasticsearchOptions>(ElasticsearchOptions.Section),
        List<PrometheusOptions>(PrometheusOptions.Section));

    [Fact]
    public void ExitCodes_OfARun_AreOnTheirPage()
    {
        var rows = typeof(ExitCode).GetFields().Select(code => new[] { $"{code.GetRawConstantValue()}", XmlComments.Summary(code) });

        Check("guide/verdicts", (nameof(ExitCode), Table(["Exit code", "Meaning"], rows)));
    }

    private static (string, string) List<TOptions>(string section) => (
        typeof(TOptions).Name,
        Table(["Key", "Meaning", "Default"], typeof(TOptions).GetProperties().Select(key => Describe(section, key))));

    private static string[] Describe(string section, PropertyInfo key)
    {
        var (type, cells) = (Nullable.GetUnderlyingType(key.PropertyType) ?? key.PropertyType, Summarize(XmlComments.Summary(key)));
        var values = type.GetFields().Where(field => type.IsEnum && field.IsLiteral)
            .Select(value => $"<br>`{value.Name}`: {FirstSentence(XmlComments.Summary(value))}");
        var item = type.GenericTypeArguments.Length switch { 1 => ":<n>", 2 => ":<name>", _ => "" };
        return [$"`{section}:{key.Name}{item}`", cells[0] + string.Concat(values), cells[1] == "no" ? "`false`" : cells[1]];
    }
}
