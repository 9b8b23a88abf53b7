using System.Globalization;
using Orca.PlanWitness;
using Orca.Results;

const int ManyRows = 100_000, FewRows = 100;

// Another index of the same kind can take a page more.
const double Hundredfold = 100, NoGrowth = 1.1;

var server = args[0];
var generator = new Generator(new(int.Parse(args[1], CultureInfo.InvariantCulture)));
var pairs = Enumerable.Range(0, int.Parse(args[2], CultureInfo.InvariantCulture)).Select(_ => generator.DrawPair()).ToList();
using var gate = new Gate();
bool[] passed = [ScoreSqlite(), ScorePostgreSql()];
return passed.Contains(false) ? 1 : 0;

bool ScoreSqlite()
{
    using var large = Database.OpenSqlite(ManyRows).UseIndexes(Schema.Indexes);
    using var small = Database.OpenSqlite(FewRows);
    return Score("SQLite", large, small);
}

// The statistics of the large tables cover all rows, so that a seed always gives the same plans. A test's tables may have none yet.
bool ScorePostgreSql()
{
    using var large = Database.OpenPostgreSql(server, "large", ManyRows).UseIndexes(Schema.Indexes);
    large.Execute("SET default_statistics_target = 400").Execute("VACUUM ANALYZE");
    using var fresh = Database.OpenPostgreSql(server, "fresh", FewRows);
    using var analyzed = Database.OpenPostgreSql(server, "analyzed", FewRows).Execute("ANALYZE");
    return Score("PostgreSQL", large, fresh, analyzed);
}

bool Score(string name, Database large, params Database[] small)
{
    var results = pairs.Select((pair, number) => Judge(pair.Before, pair.After, large, small[number % small.Length])).ToList();
    var grown = results.FindAll(result => result.Growth >= Hundredfold);
    var harmless = results.FindAll(result => result.Growth <= NoGrowth);
    var missed = grown.FindAll(result => result.Answer == Answer.Passes);
    var blamed = harmless.FindAll(result => result.Answer == Answer.Fails);

    // Calling every plan unknown would miss nothing.
    var unread = results.FindAll(result => result is { Answer: Answer.Unknown, IsBatch: false });
    foreach (var wrong in missed.Concat(blamed).Concat(unread))
    {
        Console.WriteLine($"{name}, {wrong.Answer}:\n{wrong.Text}");
    }

    Console.WriteLine($"{name}: the reading grew a hundredfold in {Tally(grown)}");
    Console.WriteLine($"{name}: it grew less in {Tally(results.FindAll(result => result.Growth is > NoGrowth and < Hundredfold))}");
    Console.WriteLine($"{name}: it didn't grow in {Tally(harmless)}");
    return grown.Count > 0 && missed is [] && unread is [] && 100 * blamed.Count <= harmless.Count;
}

Result Judge(Build before, Build after, Database large, Database small)
{
    var old = (Reading: large.MeasureReading(before), Work: gate.Watch(small.UseIndexes(before.Indexes), before));
    var now = (Reading: large.MeasureReading(after), Work: gate.Watch(small.UseIndexes(after.Indexes), after));
    var text = $"    - {Describe(before, old.Reading, old.Work)}\n    + {Describe(after, now.Reading, now.Work)}";
    return new(now.Reading / old.Reading, Gate.Compare(old.Work, now.Work), before.Batch is not [], text);
}

static string Describe(Build build, double reading, EndpointWork work) =>
    $"{build}\n      read {reading}; {string.Join(", ", work.Plans!.Value.SelectMany(plan => plan.Reads))}";

static string Tally(List<Result> results) => $"{results.Count} pairs. "
    + string.Join(", ", Enum.GetValues<Answer>().Select(answer => $"{answer}: {results.Count(result => result.Answer == answer)}"));

internal sealed record Result(double Growth, Answer Answer, bool IsBatch, string Text);
