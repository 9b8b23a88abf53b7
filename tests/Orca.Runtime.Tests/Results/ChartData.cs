using System.IO.Compression;
using System.Text.Json;
using Orca.Results;
using Orca.Results.Files.Page;

namespace Orca.Tests.Results;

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
