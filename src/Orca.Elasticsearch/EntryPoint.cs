using Microsoft.Extensions.Configuration;
using Orca.Hosting;

namespace Orca.Elasticsearch;

/// <summary>Adds the sink of <c>--elastic</c>. Orca.Hosting finds this class by its name.</summary>
internal static class EntryPoint
{
    public static void Add(OrcaLeaderBuilder leader, IConfiguration settings) =>
        leader.AddElasticsearch(settings.Bind);
}
