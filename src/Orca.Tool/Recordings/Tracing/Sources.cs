using System.Text.Json;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using Orca.Pages.Forms;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Finds the place of a value in the latest earlier response that has it.</summary>
internal sealed partial class Sources(Journey journey, Func<StoredText, Value> textOf)
{
    // A short value occurs in nearly every response, so only the latest ones and those around the log-in are read for it.
    private const int MostLatest = 20;
    private const int MostFirst = 10;

    private readonly Dictionary<(string Hint, string Text, bool IsInStart), Variable> _found = [];

    public Variable? Find(VisitStep step, Wanted wanted)
    {
        var key = (wanted.IsDistinct ? "" : string.Concat(Shapes.WordsOf(wanted.Hint)), wanted.Text, journey.IsInStart(step));
        if (_found.TryGetValue(key, out var known))
        {
            return known;
        }

        var earlier = journey.LatestBefore(step).ToList();
        var near = wanted.IsDistinct ? earlier : earlier.Take(MostLatest).Union(earlier.TakeLast(journey.StartCount + MostFirst));
        Variable? weak = null;
        foreach (var (variable, isFirm) in near.SelectMany(source => PlacesIn(source, wanted)).Take(MostLatest))
        {
            if (isFirm)
            {
                return _found[key] = variable;
            }

            weak ??= variable;
        }

        return weak is null ? null : _found[key] = weak;
    }

    public Extraction In(VisitStep source, ExtractionKind kind, params Value[] arguments) =>
        new(journey.Steps.IndexOf(source), kind, arguments);

    /// <summary>Returns the selector of a scope. A text that CSS would have to escape is found by its suffix.</summary>
    public Value? SelectorOf(Scope? scope)
    {
        if (scope?.Text is not { } stored)
        {
            return scope is null ? null : new Literal(scope.Selector);
        }

        var needsEscapes = stored.Text.AsSpan().ContainsAny(@"'\");
        var text = needsEscapes ? new Computed(Function.Suffix, textOf(stored), StoredText.SuffixLength) : textOf(stored);
        return Value.Join([$"{scope.Selector}:contains('", text, "')"]);
    }

    private IEnumerable<Place> PlacesIn(VisitStep source, Wanted wanted)
    {
        // A plain word, such as a segment of a path, is only an ID if the application has just made it.
        if (!wanted.IsDistinct && !Shapes.MayVary(wanted.Text))
        {
            return source.Request.Writes && source.Content.HasWord(wanted.Text) && LooseJson.Parse(source.Content) is { } made
                ? InJson(source, made, wanted)
                : [];
        }

        // A call that was asked for the value only repeats it.
        var repeats = !source.IsPage && source.Request.Query.Exists(field => field.Value == wanted.Text);
        return repeats ? [] : InAddresses(source, wanted).Concat(InBody(source, wanted)).Concat(InHeaders(source, wanted));
    }

    private IEnumerable<Place> InBody(VisitStep source, Wanted wanted)
    {
        if (wanted.IsDistinct ? !source.Content.Contains(Patterns.CoreOf(wanted.Text)) : !source.Content.HasWord(wanted.Text))
        {
            yield break;
        }

        var json = LooseJson.Parse(source.Content);
        var places = (json is null ? InHtml(source, wanted).Take(1) : InJson(source, json.Value, wanted).Take(MostLatest)).ToList();
        foreach (var place in places)
        {
            yield return place;
        }

        if (places is [] && PatternFor(source.Content, source, wanted) is { } pattern)
        {
            var isOnlyOne = Regex.Matches(source.Content, pattern).DistinctBy(match => match.Groups[1].Value).Count() == 1;
            var isFirm = isOnlyOne && (source.IsPage || source.Request.Writes || Shapes.IsToken(wanted.Name, wanted.Text));
            yield return new(new(wanted.Hint, In(source, ExtractionKind.Match, pattern)), isFirm);
        }
    }

    private IEnumerable<Place> InAddresses(VisitStep source, Wanted wanted)
    {
        // Only what the application chose: the address of a link, or of a redirect.
        var addresses = source.Hops.Select(hop => hop.RedirectsTo)
            .Prepend(journey.Actions.ContainsKey(source) ? source.Request.Address : null)
            .OfType<Uri>().ToList();
        var fields = addresses.SelectMany(address => address.AbsoluteUri.Split('?', '#').Skip(1)).SelectMany(FieldList.OfQuery);
        var path = source.Response.Address.AbsolutePath;
        var latest = fields.Reverse().DistinctBy(each => each.Name);
        if (latest.FirstOrDefault(each => each.Value == wanted.Text && wanted.Fits(each.Name, path)) is { } field)
        {
            yield return new(new(wanted.Hint, In(source, ExtractionKind.Query, field.Name)));
        }

        if (addresses.Count > 0 && PatternFor(path, source, wanted) is { } pattern)
        {
            yield return new(new(wanted.Hint, In(source, ExtractionKind.MatchInPath, pattern)));
        }
    }

    private IEnumerable<Place> InHeaders(VisitStep source, Wanted wanted)
    {
        foreach (var (name, text, _) in source.Response.ResponseHeaders.Where(header => !PlainHeader().IsMatch(header.Name)))
        {
            if (text == wanted.Text && (wanted.Fits(name) || wanted.Name.Equals("If-Match", StringComparison.OrdinalIgnoreCase)))
            {
                yield return new(new(name, In(source, ExtractionKind.Header, name)));
            }
            else if (PatternFor(text, source, wanted) is { } pattern)
            {
                yield return new(new(wanted.Hint, In(source, ExtractionKind.MatchInHeader, pattern, name)));
            }
        }
    }

    private IEnumerable<Place> InJson(VisitStep source, JsonElement json, Wanted wanted)
    {
        var leaves = json.Leaves(wanted.Text).OrderBy(leaf => leaf.Name != wanted.Name).ThenBy(leaf => leaf.Path.Length);
        foreach (var (path, name, _) in leaves)
        {
            var owner = Shapes.WordsOf(path[..Math.Max(0, path.LastIndexOf(name, StringComparison.Ordinal))]).FindLast(IsNoWrapper);
            var fits = wanted.Fits(name, owner ?? source.Request.Route);
            var anyItem = Index().Replace(path, "[*]");
            var stored = anyItem == path ? null : StoredBy(source).Find(text => JsonPath.Read(json, anyItem, text.Text) == wanted.Text);
            var isNewId = Wanted.IsId(name) && Wanted.IsId(wanted.Name)
                && (stored is not null || (source.Request.Writes && anyItem == path));
            if ((fits || isNewId) && JsonPath.Read(json, path) == wanted.Text && !path.Split('.').Any(Shapes.IsRandom))
            {
                var read = In(source, ExtractionKind.Json, stored is null ? [path] : [anyItem, textOf(stored)]);
                var variable = new Variable(name is "" || Wanted.IsId(name) ? wanted.Hint : name, read) { JsonPath = path };
                yield return new(variable, IsFirm: fits && (anyItem == path || stored is not null));
            }
        }

        static bool IsNoWrapper(string word) => word is not ("data" or "items" or "result" or "results" or "value" or "node" or "edges");
    }

    private IEnumerable<Place> InHtml(VisitStep source, Wanted wanted)
    {
        if (source.Html is not { } page)
        {
            yield break;
        }

        var (core, stored) = (Patterns.CoreOf(wanted.Text), Shapes.IsToken(wanted.Name, wanted.Text) ? [] : StoredBy(source));
        var holders = from element in page.Tree.Document.All
                      from attribute in element.Attributes
                      where attribute.Value.HasWord(core)
                      orderby element.GetAttribute("name") != wanted.Name, attribute.Value != wanted.Text
                      select (element, attribute);
        foreach (var (element, attribute) in holders.Take(MostLatest))
        {
            var row = Scope.RowOf(element, stored);
            var (finder, within) = (new Finder(page, new(), row?.Recorded), SelectorOf(row));
            var (name, selector) = Describe(element, attribute.Name);
            if (attribute.Value == wanted.Text && selector is not null
                && (wanted.Fits(name, page.Address.AbsolutePath) || name == wanted.Name || (row is not null && Wanted.IsId(name)))
                && finder.Elements(selector).Select(each => each.GetAttribute(attribute.Name)).FirstOrDefault() == wanted.Text)
            {
                yield return new(new(wanted.Hint, In(source, ExtractionKind.Attribute, selector, attribute.Name) with { Within = within }));
            }
            else if (row is not null && PatternFor(finder.Source(), source, wanted) is { } pattern)
            {
                yield return new(new(wanted.Hint, In(source, ExtractionKind.Match, pattern) with { Within = within }));
            }
        }
    }

    private static (string Name, string? Selector) Describe(IElement element, string attribute)
    {
        if (attribute is not ("value" or "content"))
        {
            return (attribute.Replace("data-", ""), attribute.Contains('-') && Scope.IsPlain(attribute) ? $"[{attribute}]" : null);
        }

        var key = element.HasAttribute("name") ? "name" : "id";
        return element.GetAttribute(key) is { } name ? (name, $"[{key}={Scope.Quote(name)}]") : ("", null);
    }

    private List<StoredText> StoredBy(VisitStep source) => journey.Texts.FindAll(
        text => journey.Steps.IndexOf(text.Step) <= journey.Steps.IndexOf(source) && source.Content.Contains(Patterns.CoreOf(text.Text)));

    private string? PatternFor(string text, VisitStep source, Wanted wanted) =>
        Patterns.Find(text, wanted, source.Response.Address.AbsolutePath, IsPersonal);

    private bool IsPersonal(string word) => journey.Texts.Exists(stored => stored.Slug.HasWord(word.ToLowerInvariant()))
        || (journey.Account is { } account && (account.Name.Value.HasWord(word) || account.Password.Value.HasWord(word)));

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    [GeneratedRegex("^(:|set-cookie|date|expires|server|vary|cache-|access-|keep-|content-(?!location))", Shapes.AnyCase)]
    private static partial Regex PlainHeader();

    /// <summary>A place that has the value. One that isn't firm, such as the third item of a list, is only taken if no other is.</summary>
    private sealed record Place(Variable Variable, bool IsFirm = true);
}
