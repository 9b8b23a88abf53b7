using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Blazor.Circuits;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>Keeps the first value that the browser returned for each JavaScript function whose answer Orca would only guess.</summary>
internal sealed partial class RecordedAnswers(Recording recording)
{
    private readonly Dictionary<long, string> _asked = [];

    private readonly List<string> _personal =
    [
        .. recording.Exchanges.SelectMany(exchange => exchange.Cookies.Concat(exchange.SetCookies))
            .Where(cookie => cookie.Value.Length >= 6).Concat(recording.Typed ?? []).Select(field => field.Value)
            .Where(text => text.Length >= 3).Distinct(),
    ];

    public OrderedDictionary<string, JsonElement> Kept { get; } = [];

    /// <summary>Gets the functions that have returned what may be a credential, or what the person typed.</summary>
    public SortedSet<string> Private { get; } = new(StringComparer.Ordinal);

    public void Typed(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.String && value.ToString() is { Length: >= 3 } text)
        {
            _personal.Add(text);
        }
    }

    public void Asked(long handle, string name, ResultKind kind)
    {
        _asked.Remove(handle);
        if (kind == ResultKind.Value && !Orca.Blazor.Circuits.Scripts.Knows(Answers.Plain(name)))
        {
            _asked[handle] = Answers.Plain(name);
        }
    }

    public void Answered(long handle, JsonElement reply)
    {
        if (!_asked.Remove(handle, out var function) || reply.GetArrayLength() < 3 || reply[2].ValueKind == JsonValueKind.Null)
        {
            return;
        }

        if (PrivateName().IsMatch(function) || Credentials.IsName(function) || reply.Leaves().Skip(2).Any(IsPrivate))
        {
            Private.Add(function);
            Kept.Remove(function);
        }
        else if (!Private.Contains(function) && !reply[2].GetRawText().Contains("\"__"))
        {
            Kept.TryAdd(function, reply[2]);
        }
    }

    private bool IsPrivate(JsonLeaf leaf) =>
        Credentials.IsName(leaf.Name) || Shapes.PasswordName().IsMatch(leaf.Name) || _personal.Exists(leaf.Value.HasWord)
        || (!double.TryParse(leaf.Value, CultureInfo.InvariantCulture, out _)
            && leaf.Value.Split([.. " ;,&?\"'"]).Any(word => Shapes.IsRandom(word) || Shapes.IsToken(leaf.Name, word)));

    [GeneratedRegex("storage|cookie|token|passw|secret|credential", Shapes.AnyCase)]
    private static partial Regex PrivateName();
}
