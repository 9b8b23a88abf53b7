using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca.Plans;

/// <summary>A value that a setup shares with the users of all drones. Reports leave it out.</summary>
/// <param name="Name">Its name. Case doesn't matter.</param>
/// <param name="Text">The text that was shared, or the JSON of any other value.</param>
/// <param name="IsJson">Whether it is JSON.</param>
internal sealed record SharedValue(string Name, string Text, bool IsJson)
{
    /// <summary>Writes a value, after proving that it reads back the same.</summary>
    /// <exception cref="ArgumentException">It doesn't.</exception>
    public static SharedValue Of<T>(string name, T value)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (value is null or string)
        {
            var text = value as string ?? throw new ArgumentNullException(nameof(value), $"The value '{name}' is null.");
            return new(name, text, IsJson: false);
        }

        try
        {
            var hidden = new HiddenState();
            var options = CreateOptions(hidden.Watch);
            var json = JsonSerializer.SerializeToElement(value, options);
            hidden.BeginCopy();
            if (!JsonElement.DeepEquals(json, JsonSerializer.SerializeToElement(json.Deserialize<T>(options), options)))
            {
                throw new JsonException("It reads back differently, as if a property had no public setter");
            }

            return hidden.FindLost() is { } lost
                ? throw new JsonException($"{lost} isn't public, so it would be lost (if users don't need it, give it [JsonIgnore])")
                : new(name, json.GetRawText(), IsJson: true);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw new ArgumentException(
                $"The value '{name}' can't be shared as JSON: {FirstSentence(e)}. Share plain data, such as a record or an array.");
        }
    }

    public bool HasName(string name) => Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    /// <exception cref="InvalidOperationException">The value has another type.</exception>
    public T As<T>()
    {
        if (!IsJson && Text is T same)
        {
            return same;
        }

        try
        {
            var options = CreateOptions();
            using var document = JsonDocument.Parse(IsJson ? Text : JsonSerializer.Serialize(Text));
            var value = document.Deserialize<T>(options)!;
            RejectOtherMembers(document.RootElement, typeof(T), options);
            return value;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw new InvalidOperationException(
                $"The shared value '{Name}' has another type: {FirstSentence(e)}. Call FromSetUp<T> with the type that was shared.");
        }
    }

    // Tuples have fields. Static options would keep a test's types from being unloaded.
    private static JsonSerializerOptions CreateOptions(Action<JsonTypeInfo>? watch = null) => new()
    {
        IncludeFields = true,
        PropertyNameCaseInsensitive = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RejectDerivedTypes + watch } },
    };

    // Users can read a part of an object. But a type that has none of its members would get only defaults.
    private static void RejectOtherMembers(JsonElement json, Type type, JsonSerializerOptions options)
    {
        var read = options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        if (read.ElementType is { } ofItems)
        {
            foreach (var item in ListItems(json))
            {
                RejectOtherMembers(item, ofItems, options);
            }
        }

        if (read is not { Properties.Count: > 0, PolymorphismOptions: null } || json.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        var names = json.EnumerateObject().Select(member => member.Name).ToList();
        var matches = read.Properties.Any(own => own.IsExtensionData || names.Contains(own.Name, StringComparer.OrdinalIgnoreCase));
        if (names.Count > 0 && !matches)
        {
            throw new JsonException($"{read.Type.Name} has none of its members, such as '{names[0]}'");
        }
    }

    private static IEnumerable<JsonElement> ListItems(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray(),
        JsonValueKind.Object => json.EnumerateObject().Select(member => member.Value),
        _ => [],
    };

    // JSON has only the members of the declared type, so reading it back wouldn't show what was lost.
    private static void RejectDerivedTypes(JsonTypeInfo declared)
    {
        if (declared is not { Kind: JsonTypeInfoKind.Object, Type: { IsSealed: false, IsValueType: false } })
        {
            return;
        }

        declared.OnSerializing += value =>
        {
            if (value.GetType() != declared.Type)
            {
                throw new JsonException($"Its {value.GetType().Name} would be read back as {declared.Type.Name}");
            }
        };
    }

    private static string FirstSentence(Exception e) => e.Message.Split(". ")[0].TrimEnd('.');
}
