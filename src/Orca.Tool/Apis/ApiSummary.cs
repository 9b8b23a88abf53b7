using Orca.Results.Text;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Tells what became of a document.</summary>
/// <param name="File">The test's file.</param>
/// <param name="Target">Where the reads were rehearsed, or null.</param>
/// <param name="All">The document's operations.</param>
/// <param name="Choice">Those that the test was to have.</param>
/// <param name="Failed">The reads that don't work.</param>
/// <param name="Login">How to log in, if some reads were refused without a login; or null.</param>
internal sealed record ApiSummary(
    string File, Uri? Target, List<ApiOperation> All, ApiChoice Choice, List<ApiOperation> Failed, string? Login)
{
    public Problem ExplainNothing(string first) => new($"No operation works, so Orca wrote no test. {first}")
    {
        Advice = Login is null ? "Check --target, --only, and the login." : $"{Login}.",
    };

    public string Write(TestScript script)
    {
        var (calls, reads) = (script.Steps.OfType<CallStep>().ToList(), Choice.Taken.Count(one => one.IsRead));
        var writes = calls.Count(call => call.Method is not ("GET" or "HEAD"));
        var secrets = string.Join(", ", script.Secrets.Select(name => $"Orca__Secrets__{name}"));
        var tags = Phrases.List(Choice.Beyond.Select(one => PlainText.OneLine(one.Tags.FirstOrDefault() ?? one.Name)).Distinct(), 5);
        (bool IsTold, string Text)[] lines =
        [
            (true, $"Created {File} with {calls.Count} of the document's {Figures.Count(All.Count, "operation")}."),
            (Target is not null && reads > 0, $"Rehearsed on {Target}: {reads - Failed.Count} of {reads} reads work."),
            (Target is null, "Nothing was rehearsed, and the test's target is a placeholder. To change both, add --target URL."),
            (Failed is not [], "The others are comments, with the server's answer. If one needs a value, add --param name=value."),
            (Login is not null, $"Some need a login. {Login}, and create the test again."),
            (Choice.Beyond is not [], $"{Choice.Beyond.Count} are beyond the limit of one test. Choose them with --only: {tags}."),
            (writes > 0, $"It has {Figures.Count(writes, "write")}, which Orca hasn't tried. Check each body."),
            (writes == 0 && reads < Choice.Taken.Count, "All writes are left out. The test's last comments say why."),
            (reads == Choice.Taken.Count && !All.TrueForAll(one => one.IsRead), "It only reads. To also write, add --writes."),
            (secrets is not "", $"It reads private values from the environment: set {secrets}."),
            (true, $"Try it with 'orca run {File} --once'."),
        ];
        return string.Join(Environment.NewLine, lines.Where(line => line.IsTold).Select(line => line.Text));
    }
}
