using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans;

/// <summary>Collects the shared values of a run within their limits, and finds the secrets among them. Thread-safe.</summary>
internal sealed class SharedValues(params ImmutableArray<SharedValue> values)
{
    /// <summary>The most characters of JSON in all values together. 10,000 GUIDs have 390,001.</summary>
    public const int MaxJsonLength = 1_000_000;

    private const int MaxNameLength = 80;
    private const int MaxValues = 100;

    // Each text that a run reports is searched for each secret.
    private const int MaxSecretsInValue = 100;

    private ImmutableArray<SharedValue> _all = values;

    public ImmutableArray<SharedValue> All => _all;

    /// <summary>Lists the shared texts, and those in other values that could be credentials.</summary>
    public static IEnumerable<SharedSecret> FindSecrets(IEnumerable<SharedValue> values) =>
        from value in values
        let label = IsCredential(value.Name) ? null : value.Name
        from secret in value.IsJson ? FindInJson(value.Name, value.Text) : [new(value.Text, label)]
        select secret;

    /// <summary>Adds a value, or replaces the one with its name.</summary>
    /// <exception cref="ArgumentException">The value can't be shared.</exception>
    public void Add(SharedValue value) => ImmutableInterlocked.Update(ref _all, all =>
    {
        var others = all.RemoveAll(other => other.HasName(value.Name) && other.IsJson == value.IsJson);
        return FindFault(value, others) is { } fault ? throw new ArgumentException(fault) : others.Add(value);
    });

    /// <exception cref="InvalidOperationException">No value of that name and type was shared.</exception>
    public T Read<T>(string name) => All.FirstOrDefault(value => value.HasName(name)) is { } found
        ? found.As<T>()
        : throw new InvalidOperationException(
            $"No SetUp has shared a value '{name}'. Call Share in SetUp, and run the program itself: its package doesn't run SetUp. "
            + "In a library, call it in SetUpSwarmAsync.");

    private static string? FindFault(SharedValue value, ImmutableArray<SharedValue> others)
    {
        var (name, text, isJson) = value;
        if (name.Length > MaxNameLength || !NameRules.IsScenario(name))
        {
            return $"The name of a shared value needs up to {MaxNameLength} letters and digits, with '-', '_', or '.' between them.";
        }

        if (!isJson && text.Length > PlanLimits.MaxTextLength)
        {
            return $"The value '{name}' has {text.Length} characters; the maximum is {PlanLimits.MaxTextLength}. "
                + "Share an array or a record in place of the text, or use a data file.";
        }

        if (isJson && text.Length + others.Where(other => other.IsJson).Sum(other => other.Text.Length) > MaxJsonLength)
        {
            return $"The value '{name}' has {text.Length} characters as JSON; all shared values together can have {MaxJsonLength}. "
                + "Share only what users need, such as the IDs.";
        }

        if (others.Any(other => other.HasName(name)))
        {
            return $"The value '{name}' was already shared with another type. Choose another name.";
        }

        return others.Length >= MaxValues
            ? $"The value '{name}' is one too many: a run can share {MaxValues}. Put several into one, or into a file."
            : null;
    }

    private static List<SharedSecret> FindInJson(string name, string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var texts = ListTexts(name, document.RootElement).ToList();
            var credentials = texts.Where(one => IsCredential(one.Name)).Select(one => new SharedSecret(one.Text, Label: null));

            // The names of a tuple's items exist only in the source, so any of them can be a token.
            // The labels keep the steps with these texts apart, unless a threshold names them together, as in 'list ***'.
            var items = texts.Where(one => IsTupleItem(one.Name) && SecretMask.IsDistinctive(one.Text))
                .Select((one, index) => new SharedSecret(one.Text, $"{name} {index + 1}"))
                .OrderByDescending(secret => secret.Text.Length);
            return [.. credentials.Concat(items).DistinctBy(secret => secret.Text).Take(MaxSecretsInValue)];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // No setup has written this, and no user can read it.
            return [];
        }
    }

    private static IEnumerable<(string Name, string Text)> ListTexts(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => ListTexts(member.Name, member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => ListTexts(name, item)),
        JsonValueKind.String => [(name, value.GetString()!)],
        _ => [],
    };

    private static bool IsCredential(string name) => Credentials.IsName(name) || Credentials.IsName(name.TrimEnd('s'));

    private static bool IsTupleItem(string name) => name is ['I', 't', 'e', 'm', >= '1' and <= '7'];
}

/// <summary>A shared text that reports hide.</summary>
/// <param name="Text">The text.</param>
/// <param name="Label">What tells it from other texts in the name of a step or an endpoint, or null for a credential.</param>
internal sealed record SharedSecret(string Text, string? Label);
