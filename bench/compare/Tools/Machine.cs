namespace Orca.Compare.Tools;

/// <summary>Assigns one processor to the target and another to the load generator.</summary>
internal static class Machine
{
    public const string Target = "0";

    public const string Generator = "1";

    public const string All = "0,1";

    public static string Describe()
    {
        var model = File.ReadLines("/proc/cpuinfo").FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[^1].Trim() ?? "unknown processor";
        return $"{Environment.ProcessorCount} × {model}, {System.Runtime.InteropServices.RuntimeInformation.OSDescription}, .NET {Environment.Version}";
    }
}
