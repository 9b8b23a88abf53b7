using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Orca.Results.Text;

namespace Orca.Results.Stored;

/// <summary>Reads the properties of Orca 1.0 that a report's types don't have, and puts their values where they belong.</summary>
internal static class OldNames
{
    public static void Map(JsonTypeInfo type)
    {
        if (type.Type == typeof(DroneReport))
        {
            Accept<DroneReport, string>(type, "incarnation", Find(type, "life").Set!);
        }
        else if (type.Type == typeof(IntervalFigures))
        {
            MapBytes(type, "bytesSent", (http, bytes) => http with { BytesSent = bytes });
            MapBytes(type, "bytesReceived", (http, bytes) => http with { BytesReceived = bytes });
        }
        else if (type.Type == typeof(RunReport))
        {
            MapDocumentsNotStored(type);
        }
    }

    private static void MapBytes(JsonTypeInfo type, string name, Func<HttpStatistics, long, HttpStatistics> change)
    {
        var setHttp = Find(type, "http").Set!;
        Accept<IntervalFigures, long>(type, name, (figures, bytes) =>
        {
            if (bytes != 0)
            {
                setHttp(figures, change(figures.Http ?? new(), bytes));
            }
        });
    }

    // The count stands in the completeness, but becomes a note of the report.
    private static void MapDocumentsNotStored(JsonTypeInfo type)
    {
        var completeness = Find(type, "completeness");
        var setCompleteness = completeness.Set!;
        var setNotes = Find(type, "notes").Set!;
        type.Properties.Remove(completeness);
        Accept<RunReport, JsonElement>(type, completeness.Name, (report, json) =>
        {
            setCompleteness(report, json.Deserialize<Completeness>(type.Options) ?? throw new JsonException("The completeness is null."));
            if (json.TryGetProperty("documentsNotStored", out var value) && value.Deserialize<long>(type.Options) is > 0 and var count)
            {
                setNotes(report, report.Notes.Add($"{Figures.Count(count, "document")} for Elasticsearch couldn't be stored."));
            }
        });
    }

    private static JsonPropertyInfo Find(JsonTypeInfo type, string name) => type.Properties.Single(property => property.Name == name);

    private static void Accept<TOwner, TValue>(JsonTypeInfo type, string name, Action<TOwner, TValue> set)
    {
        var property = type.CreateJsonPropertyInfo(typeof(TValue), name);
        property.Set = (owner, value) =>
        {
            if (value is TValue known)
            {
                set((TOwner)owner, known);
            }
        };
        type.Properties.Add(property);
    }
}
