using System.Text;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Parses the JSON of one layer. Allows comments and trailing commas, rejects duplicate keys, and keeps line numbers for messages.</summary>
internal static class PlanJson
{
    private const int MaxDepth = 32;

    /// <summary>Gets the layer's root object. If the text isn't a JSON object, adds a problem and returns null.</summary>
    public static PlanNode? Parse(PlanLayer layer, int order, PlanProblems problems)
    {
        if (layer.Json.Length > PlanLimits.MaxLayerLength)
        {
            problems.AddUnreadable(layer.Name, $"The plan has {layer.Json.Length} characters; the maximum is {PlanLimits.MaxLayerLength}");
            return null;
        }

        var json = Encoding.UTF8.GetBytes(layer.Json.TrimStart('\uFEFF'));
        if (json.All(octet => octet is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'))
        {
            problems.AddUnreadable(layer.Name, "The plan is empty", "Write a JSON object with at least 'scenarios'.");
            return null;
        }

        if (json is [0, ..] or [_, 0, ..])
        {
            problems.AddUnreadable(layer.Name, "The plan isn't UTF-8", "Save the file as UTF-8.");
            return null;
        }

        try
        {
            var root = new Parser(layer, order, json, problems).Root();
            if (root.Kind == JsonValueKind.Object)
            {
                return root;
            }

            problems.AddUnreadable(layer.Name, $"The plan is {root.Describe()}, not a JSON object", "Write { \"scenarios\": … }.");
        }
        catch (JsonException e)
        {
            var line = (int)(e.LineNumber ?? 0);
            var column = ColumnOf(json, line, (int)(e.BytePositionInLine ?? 0));
            problems.AddUnreadable(layer.Name, $"The plan isn't valid JSON: line {line + 1}, column {column}: {ReasonOf(e)}", "Correct this line. Comments and trailing commas are allowed.", line + 1);
        }

        return null;
    }

    // The exception's message ends with a zero-based line and position, which the caller reports from 1.
    private static string ReasonOf(JsonException e)
    {
        var end = e.Message.IndexOf(" LineNumber:", StringComparison.Ordinal);
        var reason = end < 0 ? e.Message : e.Message[..end];
        end = reason.IndexOf(" Path:", StringComparison.Ordinal);
        return (end < 0 ? reason : reason[..end]).TrimEnd('.', ' ');
    }

    // Gets the column in characters, from 1. The exception has it in bytes, from 0.
    private static int ColumnOf(byte[] json, int line, int bytes)
    {
        var start = 0;
        for (var i = 0; i < line; i++)
        {
            start = Array.IndexOf(json, (byte)'\n', start) + 1;
        }

        return Encoding.UTF8.GetCharCount(json, start, Math.Min(bytes, json.Length - start)) + 1;
    }

    private ref struct Parser(PlanLayer layer, int order, byte[] json, PlanProblems problems)
    {
        private readonly bool _hasLines = json.AsSpan().Contains((byte)'\n');
        private Utf8JsonReader _reader = new(json, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = MaxDepth });
        private int _position;
        private int _line = 1;

        public PlanNode Root()
        {
            _reader.Read();
            var root = Value("");
            while (_reader.Read())
            {
                // Reading on makes the reader throw if anything follows the root.
            }

            return root;
        }

        private PlanNode Value(string path)
        {
            var source = CurrentSource();
            switch (_reader.TokenType)
            {
                case JsonTokenType.StartObject:
                    return Object(path, source);
                case JsonTokenType.StartArray:
                    return Array(path, source);
                case JsonTokenType.String:
                    return new PlanNode(JsonValueKind.String, source) { Text = Text(path, source) };
                case JsonTokenType.Number:
                    return new PlanNode(JsonValueKind.Number, source) { Text = Encoding.UTF8.GetString(_reader.ValueSpan) };
                case JsonTokenType.True:
                    return new PlanNode(JsonValueKind.True, source) { Text = "true" };
                case JsonTokenType.False:
                    return new PlanNode(JsonValueKind.False, source) { Text = "false" };
                default:
                    return new PlanNode(JsonValueKind.Null, source);
            }
        }

        private PlanNode Object(string path, PlanSource source)
        {
            var members = new List<KeyValuePair<string, PlanNode>>();
            var seen = new HashSet<string>(StringComparer.Ordinal);
            while (_reader.Read() && _reader.TokenType != JsonTokenType.EndObject)
            {
                var keySource = CurrentSource();
                var key = Text(path, keySource);
                var keyPath = PlanPath.Join(path, key);
                _reader.Read();
                var value = Value(keyPath);
                if (seen.Add(key))
                {
                    members.Add(new(key, value));
                }
                else
                {
                    problems.Add(keyPath, keySource, "The key is defined twice", "Keep one of them.");
                }
            }

            return new PlanNode(JsonValueKind.Object, source) { Members = members };
        }

        private PlanNode Array(string path, PlanSource source)
        {
            var items = new List<PlanNode>();
            while (_reader.Read() && _reader.TokenType != JsonTokenType.EndArray)
            {
                items.Add(Value(PlanPath.Item(path, items.Count)));
            }

            return new PlanNode(JsonValueKind.Array, source) { Items = items };
        }

        private readonly string Text(string path, PlanSource source)
        {
            // Decoding has put this character in place of invalid bytes. In a comment, they do no harm.
            if (_reader.ValueSpan.IndexOf("\uFFFD"u8) >= 0)
            {
                problems.Add(path, source, "The text isn't UTF-8", "Save the file as UTF-8.");
            }

            try
            {
                return _reader.GetString() ?? "";
            }
            catch (InvalidOperationException)
            {
                problems.Add(path, source, "The text contains half of a surrogate pair, which isn't a valid character");
                return "";
            }
        }

        private PlanSource CurrentSource()
        {
            for (; _position < _reader.TokenStartIndex; _position++)
            {
                _line += json[_position] == '\n' ? 1 : 0;
            }

            return new PlanSource(layer.Name, order, _hasLines ? _line : 0);
        }
    }
}
