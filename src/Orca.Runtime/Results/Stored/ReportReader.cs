using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca.Results.Stored;

/// <summary>Reads the reports of this and all earlier versions, and upgrades them.</summary>
internal static class ReportReader
{
    private const int MaxHeadLength = 2 << 20;

    // Generated code would set a missing property to null instead of its default, and earlier versions wrote fewer properties.
    private static readonly JsonSerializerOptions Options = new(ReportJsonContext.Default.Options)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { AddChecks, ReadRevision, OldNames.Map } },
        RespectNullableAnnotations = true,
    };

    public static Outcome<RunReport> Read(string json)
    {
        try
        {
            return Upgrade(JsonSerializer.Deserialize<RunReport>(json, Options));
        }
        catch (Exception error) when (Describe(error) is { } problem)
        {
            return problem;
        }
    }

    public static async Task<Outcome<RunReport>> ReadAsync(Stream source, CancellationToken ct)
    {
        try
        {
            return Upgrade(await JsonSerializer.DeserializeAsync<RunReport>(source, Options, ct));
        }
        catch (Exception error) when (Describe(error) is { } problem)
        {
            return problem;
        }
    }

    /// <summary>Reads a file in the encoding of its byte order mark, because Windows PowerShell redirects output as UTF-16.</summary>
    public static async Task<Outcome<RunReport>> ReadFileAsync(string path, CancellationToken ct)
    {
        using var file = new StreamReader(path);
        if (!file.BaseStream.CanSeek)
        {
            return Read(await file.ReadToEndAsync(ct));
        }

        file.Peek();
        file.BaseStream.Position = 0;
        await using var utf8 = Encoding.CreateTranscodingStream(file.BaseStream, file.CurrentEncoding, Encoding.UTF8);
        return await ReadAsync(utf8, ct);
    }

    /// <summary>Reads a file up to its totals, and checks that it has an end. The intervals of an hour take tens of megabytes.</summary>
    public static async Task<Outcome<RunReport>> ReadHeadAsync(string path, CancellationToken ct)
    {
        using var file = Open(path);
        if (HasEnd(file.BaseStream) && ReadStart(file, CutAfterTotals) is { } head)
        {
            return head;
        }

        // The whole file tells what is wrong with it, or has its properties in another order.
        return (await ReadFileAsync(path, ct)).TryGet(out var report, out var problems)
            ? report with { Scenarios = [], Intervals = [], Drones = [], Events = [], Attachments = [] }
            : problems;
    }

    /// <summary>Reads a file up to its totals, whatever follows them. Returns null if that part is damaged.</summary>
    public static RunReport? ReadHead(string path)
    {
        using var file = Open(path);
        return ReadStart(file, CutAfterTotals);
    }

    /// <summary>Reads all figures of the whole run, and the intervals only if they come before some of those.</summary>
    public static async Task<Outcome<RunReport>> ReadFinalAsync(string path, CancellationToken ct)
    {
        using var file = Open(path);
        return ReadStart(file, CutBeforeIntervals) is { } report
            && !report.Scenarios.IsEmpty && (report.Queues is not null || report.Plan.Member("queues").ValueKind == JsonValueKind.Undefined)
            ? report
            : await ReadFileAsync(path, ct);
    }

    /// <summary>Reads one interval, or another part of a report; null if it is damaged.</summary>
    public static T? ReadPart<T>(string json)
        where T : class => NullIfDamaged(() => JsonSerializer.Deserialize<T>(json, Options));

    private static StreamReader Open(string path) =>
        new(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

    private static T? NullIfDamaged<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception error) when (Describe(error) is not null)
        {
            return null;
        }
    }

    // In UTF-16, the brace and white space come with zeros.
    private static bool HasEnd(Stream file)
    {
        Span<byte> end = stackalloc byte[(int)Math.Min(file.Length, 16)];
        file.Seek(-end.Length, SeekOrigin.End);
        file.ReadExactly(end);
        file.Position = 0;
        return end.TrimEnd("\0\t\r\n "u8) is [.., (byte)'}'];
    }

    /// <summary>Reads the first properties. Returns null if they are damaged, or <paramref name="cut"/> finds no end for them.</summary>
    private static RunReport? ReadStart(StreamReader file, Func<byte[], string?> cut)
    {
        char[] text = [];
        for (int size = 8 * 1024, length = 0; size <= MaxHeadLength; size *= 4)
        {
            Array.Resize(ref text, size);
            length += file.ReadBlock(text.AsSpan(length));
            var start = Encoding.UTF8.GetBytes(text, 0, length);
            if (NullIfDamaged(() => cut(start)) is { } head)
            {
                return Read(head).TryGet(out var report, out _) ? report : null;
            }
        }

        return null;
    }

    private static string? CutAfterTotals(byte[] start)
    {
        var json = new Utf8JsonReader(start, isFinalBlock: false, default);
        json.Read();
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName && !json.ValueTextEquals("scenarios"u8))
        {
            var isLast = json.ValueTextEquals("totals"u8);
            if (!json.TrySkip())
            {
                break;
            }

            if (isLast)
            {
                return $"{Encoding.UTF8.GetString(start, 0, (int)json.BytesConsumed)}}}";
            }
        }

        return null;
    }

    private static string? CutBeforeIntervals(byte[] start)
    {
        var json = new Utf8JsonReader(start, isFinalBlock: false, default);
        json.Read();
        for (var end = json.BytesConsumed; json.Read() && json.TokenType == JsonTokenType.PropertyName; end = json.BytesConsumed)
        {
            if (json.ValueTextEquals("intervals"u8))
            {
                return $"{Encoding.UTF8.GetString(start, 0, (int)end)}}}";
            }

            if (!json.TrySkip())
            {
                break;
            }
        }

        return null;
    }

    private static Outcome<RunReport> Upgrade(RunReport? report) =>
        report is null ? new Problem("The report is empty.") : ReportUpgrade.Apply(report);

    private static Problem? Describe(Exception error) => error switch
    {
        InvalidDataException => new(error.Message),
        JsonException or OverflowException => new($"The report could not be read as JSON: {error.Message}"),
        _ => null,
    };

    // A report that is made in code has the current revision, but a file has only the one that it states.
    private static void ReadRevision(JsonTypeInfo type)
    {
        if (type.Type == typeof(RunReport))
        {
            var revision = type.Properties.Single(property => property.Name == "revision");
            var setRevision = revision.Set!;
            revision.Set = (report, number) => setRevision(report, number is <= RunReport.CurrentRevision
                ? number
                : throw new InvalidDataException(
                    $"The report has revision {number}, and this version reads up to {RunReport.CurrentRevision}: update Orca."));
            type.OnDeserializing = report => setRevision(report, 0);
        }
    }

    private static void AddChecks(JsonTypeInfo type)
    {
        // A constructor would get null for a missing text.
        foreach (var property in type.Properties.Where(property => property.PropertyType == typeof(string) && property.AssociatedParameter is { IsNullable: false, HasDefaultValue: false }))
        {
            property.IsRequired = true;
        }

        if (type.Kind == JsonTypeInfoKind.Enumerable)
        {
            type.OnDeserialized = static list =>
            {
                if (((IEnumerable)list).Cast<object?>().Contains(null))
                {
                    throw new JsonException("A list contains null.");
                }
            };
        }
        else if (type.Type == typeof(RunReport))
        {
            // The schema comes first in the file, so reading ends before it reaches fields of another format.
            type.Properties.Single(property => property.Name == "schema").Set = static (_, schema) =>
            {
                if (StoredExperiment.HasSchema(schema as string))
                {
                    throw new InvalidDataException($"The file isn't the report of one run. {StoredExperiment.Advice}");
                }

                if (schema is not RunReport.CurrentSchema)
                {
                    throw new InvalidDataException($"The report has schema '{schema}', and this version reads '{RunReport.CurrentSchema}': update Orca.");
                }
            };
        }
    }
}
