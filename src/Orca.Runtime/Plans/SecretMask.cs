using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Plans;

/// <summary>Hides the secrets of a run in what is logged or reported: known values in all their forms, and what <see cref="Credentials"/> recognizes. Thread-safe.</summary>
internal sealed partial class SecretMask
{
    // Shorter values occur in every text.
    private const int MinLength = 4;

    // A text of this length may have been cut without a mark.
    private const int LongText = 200;

    // A server or a test that shortens a token may not mark the cut. Other secrets often begin with a host's name.
    private const int StartOfToken = 16;

    // A secret has six forms in Base64, so a long one keeps only their starts.
    private const int LongestInBase64 = 256;

    private readonly Lock _adding = new();
    private readonly string[] _thresholds;
    private Form[] _forms;
    private SharedSecret[] _labeled = [];

    /// <param name="secrets">The values to hide.</param>
    /// <param name="thresholds">The plan's thresholds. Names in them stay as they are, or the thresholds wouldn't find them.</param>
    public SecretMask(IEnumerable<string> secrets, params string[] thresholds)
    {
        var values = secrets.Select(secret => secret.Trim()).Where(secret => secret.Length >= MinLength).Distinct();
        _forms = [.. values.SelectMany(FormsOf).Distinct()];
        _thresholds = thresholds;
    }

    /// <summary>Gets a mask that knows no values.</summary>
    public static SecretMask None { get; } = new([]);

    // With these, each shared value is hashed once, however many follow it.
    private HashSet<Form> KnownForms => field ??= [.. _forms];

    private HashSet<SharedSecret> KnownLabeled => field ??= [.. _labeled];

    /// <summary>Creates the mask for the secrets that a run names, and the credentials that it contains.</summary>
    public static SecretMask For(RunSpec run, Func<string, string?> findSecret)
    {
        var plan = run.Plan;
        var settings = plan.Parameters.Concat(plan.Scenarios.SelectMany(scenario => scenario.Parameters)).ToList();
        var shared = SharedValues.FindSecrets(run.Shared).ToList();
        var ofRequests = run.Requests?.Secrets ?? [];
        var secrets = settings.Select(pair => pair.Value.Secret).Concat(plan.Scenarios.SelectMany(scenario => scenario.Http.Secrets))
            .OfType<string>().Select(findSecret).Concat(shared.Select(secret => secret.Text)).OfType<string>()
            .Concat(plan.ReplacedSecrets).ToList();
        var named = settings.Where(pair => Credentials.IsName(pair.Key)).Select(pair => pair.Value.Text).OfType<string>()
            .Concat(plan.Tags.Where(tag => Credentials.IsName(tag.Key)).Select(tag => tag.Value))
            .Concat(plan.Scenarios.Select(scenario => scenario.Http.Auth).OfType<HttpAuth>().SelectMany(SecretsOf))
            .Concat(ofRequests);
        var sent = plan.Scenarios.SelectMany(scenario => scenario.Http.Headers.Select(header => $"> {header.Key}: {header.Value}").Append(scenario.Http.Proxy));
        var embedded = settings.Select(pair => pair.Value.Text).Append(plan.Target?.OriginalString).OfType<string>().Concat(sent).Concat(secrets)
            .Concat(ofRequests).SelectMany(text => Credentials.Find(text).Select(part => text[part]));
        return new(
            secrets.Concat(secrets.Concat(named).Concat(embedded).SelectMany(PartsOf).Where(IsDistinctive)),
            [.. plan.Thresholds.Select(threshold => threshold.Text)])
        {
            _labeled = [.. shared.Where(HasLabel).Distinct()],
        };
    }

    /// <summary>Lists the names of the secrets that the scenarios of a plan get.</summary>
    public static IEnumerable<string> ListNamed(RunPlan plan) => plan.Scenarios
        .SelectMany(scenario => plan.Parameters.SetItems(scenario.Parameters).Values)
        .Select(value => value.Secret)
        .Concat(plan.Scenarios.SelectMany(scenario => scenario.Http.Secrets))
        .OfType<string>()
        .Distinct(StringComparer.OrdinalIgnoreCase);

    /// <summary>Also hides what the setup for the swarm has shared, which the spec doesn't have.</summary>
    public void AddShared(params IEnumerable<SharedValue> values)
    {
        var shared = SharedValues.FindSecrets(values).ToList();
        var secrets = shared.ConvertAll(secret => secret.Text);
        if (this != None && secrets.Count > 0)
        {
            var added = new SecretMask(secrets.Concat(secrets.SelectMany(PartsOf).Where(IsDistinctive)));
            lock (_adding)
            {
                Volatile.Write(ref _labeled, [.. _labeled, .. shared.Where(HasLabel).Where(KnownLabeled.Add)]);
                Volatile.Write(ref _forms, [.. _forms, .. added._forms.Where(KnownForms.Add)]);
            }
        }
    }

    public string Hide(string text) => Hide(text, more: []);

    private string Hide(string text, IEnumerable<Range> more)
    {
        var ofUser = SecretScope.Mask.Find(text, StartOfToken);
        var hidden = Credentials.Hide(text, Credentials.Find(text).Concat(Find(text, int.MaxValue)).Concat(ofUser).Concat(more));
        return hidden != text && _thresholds.Any(threshold => threshold.Contains(text, StringComparison.Ordinal)) ? text : hidden;
    }

    /// <summary>Hides secrets in a name. Names that differ in a shared text stay apart, in the same way on each drone.</summary>
    public string HideInName(string name)
    {
        var hidden = Hide(name, PathKeys.FindAtStart(name));
        if (hidden == name || _labeled.Length < 2 || _thresholds.Any(IsAboutAll))
        {
            return hidden;
        }

        var levels = UnescapedText.Levels(name).Select(level => level.Text).ToList();
        var labels =
            from secret in _labeled
            let at = levels.Max(level => level.IndexOf(secret.Text, StringComparison.Ordinal))
            where at >= 0
            orderby at, secret.Label
            select secret.Label;
        return string.Join(", ", labels) is [_, ..] all ? Hide($"{hidden} ({all})") : hidden;

        bool IsAboutAll(string threshold) => threshold.Contains($"'{hidden}'", StringComparison.Ordinal);
    }

    public Problem? Hide(Problem? problem) => problem is null ? null : problem with { What = Hide(problem.What) };

    /// <summary>Hides secrets in the names and values of a JSON document, which stays valid.</summary>
    public string HideInJson(string json) => Hide(JsonNode.Parse(json, documentOptions: new() { MaxDepth = 1000 }), isCredential: false)?.ToJsonString() ?? json;

    private JsonNode? Hide(JsonNode? node, bool isCredential) => node switch
    {
        JsonObject members => new JsonObject(members
            .Select(member => KeyValuePair.Create(Hide(member.Key), Hide(member.Value, Credentials.IsName(member.Key))))
            .DistinctBy(member => member.Key)),
        JsonArray items => new JsonArray([.. items.Select(item => Hide(item, isCredential))]),
        JsonValue value when value.TryGetValue(out string? text) => isCredential ? Credentials.Hidden : Hide(text),
        JsonValue value when _forms.Contains(new(value.ToJsonString(), IsBase64: false)) => Credentials.Hidden,
        _ => node?.DeepClone(),
    };

    private static bool HasLabel(SharedSecret secret) => secret is { Label: not null, Text.Length: >= MinLength };

    private static IEnumerable<string> SecretsOf(HttpAuth auth) => auth.Fields.Where(field => Credentials.IsName(field.Key))
        .Select(field => field.Value).Concat([auth.Password, auth.ClientSecret]).OfType<string>();

    // The lines of a key, the password in "user:password", and the token in "Bearer token".
    private static IEnumerable<string> PartsOf(string secret) =>
        [.. secret.Split('\n', StringSplitOptions.TrimEntries), Uri.UnescapeDataString(secret), Uri.UnescapeDataString(secret[(secret.IndexOfAny([':', ' ']) + 1)..])];

    // Hiding a password such as "admin" in every address would make the report unreadable, and give the password away.
    public static bool IsDistinctive(string value) => value.Length >= 12 || (value.Length >= 6 && !value.All(char.IsAsciiLetterLower));

    private static IEnumerable<Form> FormsOf(string secret) => UnescapedText.Levels(secret)
        .Select(level => new Form(level.Text, IsBase64: false))
        .Concat(secret.Length <= LongestInBase64
            ? InBase64(secret)
            : InBase64(string.Concat(secret.EnumerateRunes().Take(LongestInBase64))).Select(start => start with { StartOf = secret }))
        .Where(form => form.Text.Length >= MinLength);

    private static IEnumerable<Form> InBase64(string secret)
    {
        for (var before = 0; before < 3; before++)
        {
            // Only the characters that don't depend on the bytes before and after the secret.
            byte[] bytes = [.. new byte[before], .. Encoding.UTF8.GetBytes(secret)];
            var base64 = Convert.ToBase64String(bytes)[(((before * 8) + 5) / 6)..(bytes.Length * 8 / 6)];
            yield return new(UnescapedText.WithSpaces(base64), IsBase64: true);
            yield return new(base64.Replace('+', '-').Replace('/', '_'), IsBase64: true);
        }
    }

    /// <summary>Finds the values in a text. So many characters from the start of one count as that value.</summary>
    private IEnumerable<Range> Find(string text, int enough) =>
        _forms.Length == 0 ? [] : UnescapedText.Levels(text).SelectMany(level => Find(level, enough));

    private IEnumerable<Range> Find(UnescapedText level, int enough)
    {
        var text = level.Text;
        var cuts = Cut().Matches(text);
        var begun = _forms.Where(form => form.StartOf is not null && text.Contains(form.Text, StringComparison.Ordinal))
            .Select(form => form.StartOf!).Distinct();
        foreach (var (form, isBase64) in _forms.Concat(begun.SelectMany(InBase64)))
        {
            var head = form[..Math.Min(form.Length, enough)];
            for (var at = 0; (at = text.IndexOf(head, at, StringComparison.Ordinal)) >= 0; at += head.Length)
            {
                yield return Locate(level, at, at + text.AsSpan(at).CommonPrefixLength(form), isBase64);
            }

            foreach (Match cut in cuts)
            {
                // A short text without a mark is more likely a name that begins as the secret does.
                var least = cut.Groups["mark"].Success || text.Length >= LongText ? 3 : 10;
                var half = cut.Groups["half"];
                var start = Math.Min(StartOfPrefix(text, half.Index, form, least), StartOfPrefix(text, half.Index + half.Length, form, least));
                if (start < int.MaxValue)
                {
                    yield return Locate(level, start, half.Index + half.Length, isBase64);
                }
            }
        }
    }

    private static int StartOfPrefix(string text, int end, string form, int least)
    {
        for (var length = Math.Min(end, form.Length); length >= least; length--)
        {
            if (text.AsSpan(end - length, length).SequenceEqual(form.AsSpan(0, length)))
            {
                return end - length;
            }
        }

        return int.MaxValue;
    }

    // In Base64, the neighbors on both sides hold some bits of the secret.
    private static Range Locate(UnescapedText level, int start, int end, bool isBase64) => level.InOriginal(
        isBase64 && start > 0 && char.IsAsciiLetterOrDigit(level.Text[start - 1]) ? start - 1 : start,
        isBase64 && end < level.Text.Length && char.IsAsciiLetterOrDigit(level.Text[end]) ? end + 1 : end);

    // A cut can leave half of an escape or of a character.
    [GeneratedRegex(@"(?<half>[\uFFFD\uD800-\uDBFF]?((%[0-9A-Fa-f]{0,2}){1,4}|\\(u[0-9A-Fa-f]{0,3})?|&#?\w{0,6})?)((?<mark>…|\.\.\.)|\z)", RegexOptions.ExplicitCapture)]
    private static partial Regex Cut();

    private readonly record struct Form(string Text, bool IsBase64)
    {
        /// <summary>Gets the secret whose whole form is longer than this, or null.</summary>
        public string? StartOf { get; init; }
    }
}
