using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>The style sheet and the script in every page.</summary>
internal static class PageAssets
{
    private const string Prefix = "Orca.Page.";

    private static readonly Lazy<string> LazyStyle = new(() => Read("uPlot.min.css") + "\n" + Read("report.css"));

    private static readonly Lazy<string> LazyScript = new(() => CreateScript([]));

    /// <summary>Joins the chart library, Orca's scripts ordered by name, and further scripts that share their scope.</summary>
    public static string CreateScript(IEnumerable<string> further)
    {
        var parts = typeof(PageAssets).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(".js", StringComparison.Ordinal) && !name.EndsWith(".min.js", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).Select(name => Read(name[Prefix.Length..])).Concat(further);
        return $"/*\nuPlot 1.6.32\n{Read("uPlot.LICENSE.txt")}*/\n{Read("uPlot.iife.min.js")}\n(() => {{\n'use strict';\n{string.Join('\n', parts)}}})();\n";
    }

    public static string Style => LazyStyle.Value;

    public static string Script => LazyScript.Value;

    /// <summary>The hash of the script for the content security policy, which blocks all other scripts.</summary>
    public static string ScriptHash => field ??= Hash(Script);

    public static string Hash(string script) => "sha256-" + Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(script)));

    private static string Read(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(Prefix + name)
            ?? throw new InvalidOperationException($"Orca.Runtime was built without the page's asset '{name}'.");
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
