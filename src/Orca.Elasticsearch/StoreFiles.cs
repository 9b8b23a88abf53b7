namespace Orca.Elasticsearch;

/// <summary>The files that Elasticsearch and Kibana are set up with.</summary>
internal static class StoreFiles
{
    public const string Templates = "templates.json";

    public static string Read(string name)
    {
        using var reader = new StreamReader(typeof(StoreFiles).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
