namespace Orca.Hosting.Configuration;

/// <summary>The orca command that started this program, and lends it the optional packages.</summary>
internal static class StartingTool
{
    /// <summary>The variable in which the tool says where its Orca.Elasticsearch is. Its other packages are beside it.</summary>
    public const string Variable = "ORCA_ELASTICSEARCH_ASSEMBLY";

    /// <summary>Gets the tool's folder, or null if something else started this program.</summary>
    public static string? Folder => Path.GetDirectoryName(Environment.GetEnvironmentVariable(Variable));
}
