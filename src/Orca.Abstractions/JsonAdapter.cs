using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca;

/// <summary>Rewrites rows so that the serializer understands them: <c>"unit_price": "19,99"</c> becomes <c>"unitPrice": 19.99</c>.</summary>
/// <remarks>The test's own contract still creates the row. Whatever has a custom converter stays as it is.</remarks>
internal sealed class JsonAdapter(Utf8JsonWriter writer, Lazy<Dictionary<string, Notation>> notations)
{
    private static readonly Dictionary<Type, Func<string, string, Notation, object>> Readers = new(
    [
        Reader<bool>(), Reader<byte>(), Reader<sbyte>(), Reader<short>(), Reader<ushort>(), Reader<int>(), Reader<uint>(), Reader<long>(), Reader<ulong>(),
        Reader<float>(), Reader<double>(), Reader<decimal>(), Reader<TimeSpan>(), Reader<DateOnly>(), Reader<DateTime>(), Reader<DateTimeOffset>(),
    ]);

    // Each key that the file has for a type, and the property that it stands for.
    private readonly Dictionary<(JsonTypeInfo Type, string Key), JsonPropertyInfo?> _keys = [];

    public static bool HasUsualConverter(JsonTypeInfo type) => type.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly;

    /// <exception cref="FormatException">A value can't be read as its type.</exception>
    public void Write(JsonElement value, JsonTypeInfo? type, string key)
    {
        var isNullable = false;
        if (type is not null && HasUsualConverter(type) && Nullable.GetUnderlyingType(type.Type) is { } underlying)
        {
            (type, isNullable) = (Find(type, underlying), true);
        }

        switch (value.ValueKind)
        {
            case var _ when type is null || !HasUsualConverter(type):
                Copy(value);
                break;
            case JsonValueKind.Object when type is { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary, PolymorphismOptions: null, Options.ReferenceHandler: null }:
                WriteObject(value, type);
                break;
            case JsonValueKind.Array when type.Kind == JsonTypeInfoKind.Enumerable:
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray())
                {
                    Write(item, Find(type, type.ElementType), key);
                }

                writer.WriteEndArray();
                break;
            case JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False when type.Type == typeof(string):
                writer.WriteStringValue(value.GetRawText());
                break;
            case JsonValueKind.String when isNullable && value.ValueEquals("") && Readers.ContainsKey(type.Type):
                writer.WriteNullValue();
                break;
            case JsonValueKind.String when IsIsoTime(value, type.Type):
                WriteIsoTime(value, type.Type);
                break;
            case JsonValueKind.String when Readers.TryGetValue(type.Type, out var read):
                WriteValue(value, read(value.GetString()!, key, notations.Value[key]));
                break;
            case JsonValueKind.Number when !IsUsualNumber(value, type.Type) && Readers.TryGetValue(type.Type, out var read):
                WriteValue(value, read(value.GetRawText(), key, new(Evidence.No)));
                break;
            default:
                Copy(value);
                break;
        }
    }

    /// <summary>Names a property that no row has filled although the rows have unused keys, or returns null.</summary>
    public string? DescribeMissingField() => (
        from key in _keys
        group key by key.Key.Type into type
        let unused = type.Where(key => key.Value is null).Select(key => key.Key.Key).ToList()
        where unused.Count > 0 && !type.Key.Properties.Any(property => property.IsExtensionData)
        from property in type.Key.Properties.Where(CanBeSet).Except(type.Select(key => key.Value))
        where property.AssociatedParameter is { IsMemberInitializer: false } parameter
            ? parameter is { HasDefaultValue: false, IsNullable: false }
            : !property.IsSetNullable && unused.Count == type.Count()
        select $"No row has the field '{property.Name}' of {type.Key.Type.Name}. Unused fields are {DataText.List(unused)}. Rename the field, or make the property nullable.")
        .FirstOrDefault();

    private void WriteObject(JsonElement value, JsonTypeInfo type)
    {
        writer.WriteStartObject();
        foreach (var field in value.EnumerateObject())
        {
            var key = field.Name;
            var property = type.Kind == JsonTypeInfoKind.Object ? FindProperty(type, key) : null;
            if (property is not null && !IsExact(property, key) && value.EnumerateObject().Any(other => IsExact(property, other.Name)))
            {
                property = null;
            }

            writer.WritePropertyName(property?.Name ?? WithoutLocalZone(key, Find(type, type.KeyType)));
            Write(field.Value, Find(type, property is { CustomConverter: null } && CanBeSet(property) ? property.PropertyType : type.ElementType), key);
        }

        writer.WriteEndObject();
    }

    private JsonPropertyInfo? FindProperty(JsonTypeInfo type, string key)
    {
        if (!_keys.TryGetValue((type, key), out var found))
        {
            var keepsOtherKeys = type.Properties.Any(property => property.IsExtensionData);
            _keys[(type, key)] = found = type.Properties.FirstOrDefault(property => IsExact(property, key))
                ?? type.Properties.FirstOrDefault(property => !keepsOtherKeys && DataText.Fold(property.Name) == DataText.Fold(key));
        }

        return found;
    }

    private void WriteValue(JsonElement original, object value)
    {
        switch (value)
        {
            case double number when !double.IsFinite(number):
            case float single when !float.IsFinite(single):
                Copy(original);
                break;
            case TimeSpan time:
                writer.WriteStringValue(time.ToString("c", CultureInfo.InvariantCulture));
                break;
            case DateOnly or DateTime or DateTimeOffset:
                writer.WriteStringValue(ValueText.Format(value));
                break;
            default:
                writer.WriteRawValue(ValueText.Format(value), skipInputValidation: true);
                break;
        }
    }

    // The serializer would use this machine's zone for a DateTimeOffset without an offset, and for a DateTime with one.
    private void WriteIsoTime(JsonElement value, Type type)
    {
        var time = value.GetDateTime();
        if (type == typeof(DateTimeOffset) && time.Kind == DateTimeKind.Unspecified)
        {
            writer.WriteStringValue(new DateTimeOffset(time, TimeSpan.Zero));
        }
        else if (type == typeof(DateTime) && time.Kind == DateTimeKind.Local)
        {
            writer.WriteStringValue(value.GetDateTimeOffset().UtcDateTime);
        }
        else
        {
            Copy(value);
        }
    }

    private static string WithoutLocalZone(string key, JsonTypeInfo? type) =>
        type is not null && HasUsualConverter(type) && (type.Type == typeof(DateTime) || type.Type == typeof(DateTimeOffset))
            ? ValueText.Format(Readers[type.Type](key, "", default))
            : key;

    private void Copy(JsonElement value) => writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);

    private static bool IsUsualNumber(JsonElement value, Type type) =>
        type == typeof(decimal) || type == typeof(double) || ((type == typeof(int) || type == typeof(long)) && value.TryGetInt32(out _));

    private static bool IsIsoTime(JsonElement value, Type type) =>
        (type == typeof(DateTime) || type == typeof(DateTimeOffset) || (type == typeof(DateOnly) && !JsonMarshal.GetRawUtf8Value(value).Contains((byte)'T'))) && value.TryGetDateTime(out _);

    private static bool CanBeSet(JsonPropertyInfo property) => property.Set is not null || property is { Get: not null, AssociatedParameter: not null };

    private static bool IsExact(JsonPropertyInfo property, string key) =>
        property.Name.Equals(key, property.Options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);

    private static JsonTypeInfo? Find(JsonTypeInfo parent, Type? type) => type is not null && parent.Options.TryGetTypeInfo(type, out var found) ? found : null;

    private static KeyValuePair<Type, Func<string, string, Notation, object>> Reader<T>()
        where T : struct, IParsable<T> =>
        new(typeof(T), (text, key, notation) => ValueText.TryParse(text, notation, out T value, out var fault)
            ? value
            : throw new FormatException($"'{DataText.Shorten(text)}'{(key.Length > 0 ? $" in the field '{DataText.Shorten(key)}'" : "")} {fault}"));
}
