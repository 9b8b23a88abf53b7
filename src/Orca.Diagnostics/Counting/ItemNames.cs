using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Counting;

/// <summary>Gives counted items their methods, texts, and plans, which are known only after the load.</summary>
internal sealed class ItemNames
{
    private const int HalfOfLongestText = 2_000;

    private readonly CountEvidence _evidence;
    private readonly Dictionary<(string Instance, int Number), CodeSite> _sites = [];

    public ItemNames(CountEvidence evidence)
    {
        _evidence = evidence;
        foreach (var (name, instance) in evidence.Instances)
        {
            foreach (var (site, number) in instance.Sites.SelectMany(site => site.Numbers, (site, number) => (site, number)))
            {
                _sites[(name, number)] = site;
            }
        }
    }

    /// <summary>Divides some bytes among the lines of their samples. Each line is named after its largest type.</summary>
    public static IEnumerable<WorkItem> DivideByLine(double bytes, IReadOnlyList<WorkItem> samples)
    {
        var sampled = samples.Sum(sample => sample.Each);
        return from sample in samples
               group sample by sample.Method into line
               let each = Math.Round(bytes * line.Sum(sample => sample.Each) / sampled)
               orderby each descending
               select line.MaxBy(sample => sample.Each)! with { Each = each };
    }

    public CodeSite? FindSite(ItemKey key) => _sites.GetValueOrDefault((key.Instance, key.Site));

    /// <summary>Lists the items of some steps, the largest first.</summary>
    public IEnumerable<WorkItem> List(KindTally[] steps) => Merge(steps).Select(merged => merged.Item);

    public IEnumerable<QueryPlan> ListPlans(StepTally[] steps) =>
        from command in Merge([.. steps.Select(step => step.Commands)])
        where command.Statement?.Plan is not null
        select new QueryPlan(command.Item, [.. command.Statement!.Plan!]);

    public IEnumerable<string> ListBlockingMethods(StepTally[] steps) => steps.SelectMany(step => step.Waits.Items.Keys)
        .Where(wait => _evidence.Instances.GetValueOrDefault(wait.Instance)?.BlockingSites?.Contains(wait.Site) == true)
        .Select(wait => FindSite(wait)?.Method).OfType<string>().Distinct();

    // The conditions and the limit are at the end.
    private static string? CutMiddle(string? text) =>
        text?.Length > 2 * HalfOfLongestText ? $"{text[..HalfOfLongestText]}…{text[^HalfOfLongestText..]}" : text;

    // A method that has resumed after an await has lost its callers, so most of its stacks may not show one.
    private IEnumerable<(WorkItem Item, Statement? Statement)> Merge(KindTally[] steps) =>
        from item in steps.SelectMany(step => step.Items)
        let site = FindSite(item.Key)
        let statement = _evidence.FindStatement(item.Key.Instance, item.Key.Statement)
        group (site?.CalledBy, Sum: item.Value) by (item.Key.Name, site?.Method, Statement: statement) into same
        let callers = same.Where(use => use.CalledBy is not null).AggregateBy(use => use.CalledBy!, 0L, (sum, use) => sum + use.Sum)
        let each = (double)same.Sum(use => use.Sum) / steps.Sum(step => step.Requests)
        let merged = new WorkItem(same.Key.Name, Math.Round(each, 4))
        {
            Method = same.Key.Method,
            CalledBy = callers.OrderByDescending(caller => caller.Value).FirstOrDefault().Key,
            Text = same.Key.Statement?.Text == same.Key.Name ? null : CutMiddle(same.Key.Statement?.Text),
        }
        orderby each descending
        select (merged, same.Key.Statement);
}
