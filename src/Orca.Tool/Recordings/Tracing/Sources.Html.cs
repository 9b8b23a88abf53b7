using AngleSharp.Dom;
using Orca.Pages.Forms;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

// The places in the attributes of a page, or of a fragment of one.
internal sealed partial class Sources
{
    private IEnumerable<Place> InHtml(VisitStep source, Wanted wanted)
    {
        var core = Patterns.CoreOf(wanted.Text);
        if (!source.Content.Contains(core) || source.Html is not { } page)
        {
            return [];
        }

        var stored = Shapes.IsToken(wanted.Name, wanted.Text) ? [] : StoredBy(source);
        var holders = from element in page.Tree.Document.All
                      from attribute in element.Attributes
                      where wanted.IsWord ? attribute.Value == wanted.Text : attribute.Value.HasWord(core)
                      where attribute.Name is not ("class" or "style" or "d")
                      orderby element.GetAttribute("name") != wanted.Name, attribute.Value != wanted.Text
                      select (element, attribute);
        return holders.Take(MostLatest).SelectMany(holder => InAttribute(source, holder.element, holder.attribute, wanted, stored))
            .DistinctBy(place => place.Key).Take(wanted.IsDistinct ? 2 : MostInOne);
    }

    private List<Place> InAttribute(VisitStep source, IElement element, IAttr attribute, Wanted wanted, List<StoredText> stored)
    {
        if (Scope.RowOf(element, stored) is { } own)
        {
            var creator = journey.Steps.IndexOf(own.Text!.Step);
            return InPart(own).ConvertAll(place => place with { Creator = creator });
        }

        var labeled = Shapes.IsToken(wanted.Name, wanted.Text) ? null : LabeledRowOf(source, element);
        if (labeled is not var (older, label, isAlone))
        {
            return InPart(null);
        }

        // The label of a thing that the visit made, but couldn't make unique, is that of the recorded one too.
        if (journey.Kept.Find(text => text.Text == label && !journey.LatestBefore(text.Step).Contains(source)) is { } typed)
        {
            return InPart(null).ConvertAll(place => place with { IsByPosition = true, Creator = journey.Steps.IndexOf(typed.Step) });
        }

        // Nobody chose the only row of a list by its label, so another user may not have that label.
        return
        [
            .. InPart(older).Select(place => place with { NeedsReplay = isAlone }),
            .. InPart(null).Select(place => place with { IsInList = true, IsByPosition = true }),
        ];

        List<Place> InPart(Scope? row) => Read(source, element, attribute, wanted, row).ConvertAll(place => row is null ? place : place with
        {
            Read = place.Read with { Within = SelectorOf(row) },
            Surroundings = TopicsOf(source),
            IsInList = true,
            IsByPosition = false,
        });
    }

    /// <summary>Reads an attribute that is the value, if it is the first of its kind. In a row, it also finds one that has it.</summary>
    private List<Place> Read(VisitStep source, IElement element, IAttr attribute, Wanted wanted, Scope? row)
    {
        var finder = new Finder(source.Html!, new(), row?.Recorded);
        var (name, selector) = Describe(element, attribute.Name);
        var values = selector is null ? [] : finder.Elements(selector).Select(each => each.GetAttribute(attribute.Name)).ToList();
        if (attribute.Value != wanted.Text || values.FirstOrDefault() != wanted.Text)
        {
            return row is null || wanted.IsWord ? [] : InText(finder.Source(), source, wanted, ExtractionKind.Match, takesAny: true);
        }

        var isData = attribute.Name.StartsWith("data-", StringComparison.Ordinal) || element.GetAttribute("type") == "hidden";
        var isOneOfMany = values.Distinct().Count() > 1;
        var read = In(source, ExtractionKind.Attribute, selector!, attribute.Name);
        return
        [
            new(wanted.Text, read, name, Wanted.IsId(name) ? TopicsOf(source) : "")
            {
                Hint = wanted.Hint,
                LooksLikeId = Wanted.IsId(name) || (isData && (!wanted.IsWord || row is not null) && !Wanted.IsPlainName(name)),
                IsInList = isOneOfMany,
                IsByPosition = isOneOfMany,
            },
        ];
    }

    /// <summary>Finds the row of a thing that existed before the visit, by the text that the person saw first in it.</summary>
    private (Scope Row, string Label, bool IsAlone)? LabeledRowOf(VisitStep source, IElement element)
    {
        foreach (var (row, selector) in Scope.RowsAround(element).Where(each => each.Element.LocalName is not ("form" or "input")))
        {
            var label = row.Descendants<IText>().Select(text => text.Data.Trim()).FirstOrDefault(IsLabel, "");
            var labeled = $"{selector}:contains({Scope.Quote(label)})";
            if (IsLabel(label) && source.Html!.Tree.Document.QuerySelectorAll(labeled).SequenceEqual([row]))
            {
                return (new(labeled), label, row is { LocalName: "tr" or "li", ParentElement.ChildElementCount: 1 });
            }
        }

        return null;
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
}
