using System.Text.Json;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Outputs.Files;

/// <summary>Writes the stacks of each service in the format of speedscope, with one profile for each kind of time.</summary>
internal static class SpeedscopeFile
{
    public const string Extension = ".speedscope.json";

    public static async Task WriteAllAsync(RunReport report, string folder, CancellationToken ct)
    {
        foreach (var alike in (report.Diagnosis?.Profiles ?? []).GroupBy(profile => ReportFiles.Slug(profile.Service)))
        {
            foreach (var (index, profile) in alike.Index())
            {
                var name = index == 0 ? alike.Key : $"{alike.Key}.{index + 1}";
                await ReportFiles.WriteAsync(Path.Combine(folder, name + Extension), target => WriteAsync(profile, target, ct), ct);
            }
        }
    }

    private static async Task WriteAsync(ServiceProfile profile, Stream target, CancellationToken ct)
    {
        await using var json = new Utf8JsonWriter(target);
        OrderedDictionary<string, int> frames = [];
        json.WriteStartObject();
        json.WriteString("$schema", "https://www.speedscope.app/file-format-schema.json");
        json.WriteString("exporter", "Orca");
        json.WriteString("name", profile.Service);
        json.WriteStartArray("profiles");
        foreach (var paths in CallTree.Paths(profile.Calls).GroupBy(path => path.Spent).OrderBy(same => same.Key))
        {
            Write($"{profile.Service} {ProfileTables.Name(paths.Key)}, for each {profile.Per}", [.. paths], frames, json);
        }

        json.WriteEndArray();
        json.WriteStartObject("shared");
        json.WriteStartArray("frames");
        foreach (var name in frames.Keys)
        {
            json.WriteStartObject();
            json.WriteString("name", name);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndObject();
        await json.FlushAsync(ct);
    }

    private static void Write(string name, List<CallPath> paths, OrderedDictionary<string, int> frames, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("type", "sampled");
        json.WriteString("name", name);
        json.WriteString("unit", "milliseconds");
        json.WriteNumber("startValue", 0);
        json.WriteNumber("endValue", paths.Sum(path => path.Time));
        json.WriteStartArray("samples");
        foreach (var path in paths)
        {
            json.WriteStartArray();
            foreach (var frame in path.Frames)
            {
                frames.TryAdd(frame.Place, frames.Count);
                json.WriteNumberValue(frames[frame.Place]);
            }

            json.WriteEndArray();
        }

        json.WriteEndArray();
        json.WriteStartArray("weights");
        paths.ForEach(path => json.WriteNumberValue(path.Time));
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
