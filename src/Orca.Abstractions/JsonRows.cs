using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Orca;

/// <summary>Reads the rows of a JSON file: values that each start on a new line, or the items of an array.</summary>
internal sealed class JsonRows<T>(string name, TextReader text, JsonTypeInfo<T> type, Notation? culture)
{
    private readonly ArraySegment<byte> _json = ToUtf8(text);

    private readonly JsonReaderOptions _options = new()
    {
        AllowMultipleValues = true,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        MaxDepth = type.Options.MaxDepth,
    };

    private bool RowCanBeArray =>
        type.Kind == JsonTypeInfoKind.Enumerable || !JsonAdapter.HasUsualConverter(type)
        || typeof(T) == typeof(object) || typeof(T) == typeof(JsonElement) || typeof(T) == typeof(JsonElement?) || typeof(T) == typeof(JsonDocument) || typeof(T).IsAssignableFrom(typeof(JsonArray));

    public DataRows<T> Read()
    {
        var rows = new DataRows<T>(name);
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        var adapter = new JsonAdapter(writer, new(FindNotations));
        ForEachRow((row, line) =>
        {
            buffer.ResetWrittenCount();
            writer.Reset();
            try
            {
                adapter.Write(row, type, "");
                writer.Flush();
                var reader = new Utf8JsonReader(buffer.WrittenSpan, _options);
                rows.Add(JsonSerializer.Deserialize(ref reader, type) ?? throw new DataFileException(name, line, $"The line is null, not a {typeof(T).Name}."));
            }
            catch (FormatException e)
            {
                throw new DataFileException(name, line, e.Message, e);
            }
            catch (JsonException e)
            {
                var place = e.Path is ['$', _, ..] ? $", in the field '{DataText.Shorten(e.Path.TrimStart('$', '.'))}'" : "";
                throw new DataFileException(name, line, $"The JSON is not a valid {typeof(T).Name}{place}: {Reason(e.InnerException ?? e)}", e);
            }
        });
        return adapter.DescribeMissingField() is { } missing ? throw new DataFileException(name, null, missing) : rows;
    }

    private Dictionary<string, Notation> FindNotations()
    {
        var notation = new FileNotation(culture, ',');
        ForEachRow((row, _) => Add("", row));
        return notation.ByColumn();

        void Add(string key, JsonElement value)
        {
            switch (value.ValueKind)
            {
                case JsonValueKind.String:
                    notation.Add(key, value.GetString()!);
                    break;
                case JsonValueKind.Object:
                    value.EnumerateObject().ToList().ForEach(field => Add(field.Name, field.Value));
                    break;
                case JsonValueKind.Array:
                    value.EnumerateArray().ToList().ForEach(item => Add(key, item));
                    break;
            }
        }
    }

    private void ForEachRow(Action<JsonElement, int> read)
    {
        var reader = new Utf8JsonReader(_json, _options);
        var (counted, line, lastLine, isInRow) = (0, 1, 0, false);
        try
        {
            while (reader.Read())
            {
                if (reader.CurrentDepth == 0 && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray && !RowCanBeArray)
                {
                    continue;
                }

                line += _json.AsSpan(counted..(int)reader.TokenStartIndex).Count((byte)'\n');
                if (line == lastLine && reader.CurrentDepth == 0)
                {
                    throw new DataFileException(name, line, "The line has more than one JSON value. Write one on each line.");
                }

                (counted, lastLine, isInRow) = ((int)reader.TokenStartIndex, line, true);
                using var row = JsonDocument.ParseValue(ref reader);
                read(row.RootElement, line);
                isInRow = false;
            }
        }
        catch (JsonException e)
        {
            // A row that isn't closed is only noticed on a later line.
            var noticed = (int)(e.LineNumber ?? 0) + 1;
            var place = $"at byte {e.BytePositionInLine + 1}{(isInRow && noticed != line ? $" of line {noticed}" : "")}";
            throw new DataFileException(name, isInRow ? line : noticed, $"The JSON is not a valid {typeof(T).Name}, {place}: {Reason(e)}", e);
        }
        catch (InvalidOperationException e)
        {
            throw new DataFileException(name, line, $"The row can't be converted: {e.Message}", e);
        }
    }

    // The rest of the message counts lines from 0, and its start can quote the rest of the file.
    private static string Reason(Exception e) => e.Message.Split([" Path: ", " LineNumber: "], 2, StringSplitOptions.None)[0].Split('\n') switch
    {
        [var first, .., var last] => first + last[Math.Max(0, last.LastIndexOf("' is ", StringComparison.Ordinal))..],
        var one => one[0],
    };

    private static ArraySegment<byte> ToUtf8(TextReader text)
    {
        using var bytes = new MemoryStream();
        for (var isFirst = true; text.ReadLine() is { } line; isFirst = false)
        {
            bytes.Write(isFirst ? [] : "\n"u8);
            bytes.Write(string.IsNullOrWhiteSpace(line) ? [] : Encoding.UTF8.GetBytes(line.TrimStart('\uFEFF')));
        }

        return new(bytes.GetBuffer(), 0, (int)bytes.Length);
    }
}
