using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orca.Diagnostics.Model;

/// <summary>All that the rules get from one run, as a small file that tests replay. Its format isn't public.</summary>
internal sealed record StoredRun(int Version, Observations Seen, RunFigures Figures)
{
    /// <summary>The environment variable with the folder into which each watched run writes its file.</summary>
    public const string FolderVariable = "ORCA_STORE_OBSERVATIONS";

    public const string Extension = ".json.br";

    public const int CurrentVersion = 1;

    public static readonly JsonSerializerOptions Json = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        IgnoreReadOnlyProperties = true,
        Converters = { new JsonStringEnumConverter(), new RoundingConverter() },
    };

    /// <summary>Writes a run without its waterfall, and with numbers for trace IDs, which don't compress.</summary>
    public static void Write(string path, Observations seen, RunFigures figures)
    {
        var requests = seen.Requests.Select((request, index) => request with { TraceId = index.ToString(CultureInfo.InvariantCulture) });
        var run = new StoredRun(CurrentVersion, seen with { Requests = [.. requests], Slowest = null }, figures);
        using var file = new BrotliStream(File.Create(path), new BrotliCompressionOptions { Quality = 10 });
        file.Write(JsonSerializer.SerializeToUtf8Bytes(run, Json));
    }

    /// <summary>Keeps a tenth of a millisecond, and a hundredth in short times.</summary>
    private sealed class RoundingConverter : JsonConverter<double>
    {
        public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetDouble();

        public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) =>
            writer.WriteNumberValue((decimal)Math.Round(value, Math.Abs(value) switch { < 0.001 => 5, < 1000 => 4, _ => 0 }));
    }
}
