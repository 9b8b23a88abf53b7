using System.IO.Compression;
using System.Text.Json;
using Orca.Outputs.Files.Page;
using Orca.Results;

namespace Orca.Tests.Outputs;

/// <summary>Unpacks the figures that the page of a report draws.</summary>
internal static class ChartData
{
    public static JsonElement Read(RunReport report, string scope = "all")
    {
        var packed = Convert.FromBase64String(PageData.Blocks(report, id => id == scope).Single().Text);
        using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        return JsonSerializer.Deserialize<JsonElement>(gzip);
    }
}
