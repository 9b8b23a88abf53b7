using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Lets verdict.mjs predict verdicts from the JSON of reports. Its processes end with this one.</summary>
internal static class VerdictScript
{
    private static readonly ConcurrentBag<Process> Idle = [];

    public static bool CanRun { get; } = TryStart();

    /// <summary>Returns the fault if the script predicts another verdict. Without Node.js, it finds none.</summary>
    public static IEnumerable<Violation> Check(RunReport report) => CanRun && Predict(report) is var verdict && verdict != report.Verdict
        ? [new(19, "The verdict doesn't follow from the report", $"{report.Verdict}, but the script says {verdict}. {report.Sentence}")]
        : [];

    public static Verdict Predict(RunReport report)
    {
        var node = Idle.TryTake(out var idle) ? idle : Start();
        node.StandardInput.WriteLine(RunReportJson.Write(report).Replace('\n', ' '));
        var verdict = node.StandardOutput.ReadLine();
        Assert.True(verdict is not null, "verdict.mjs has ended.");
        Idle.Add(node);
        return Enum.Parse<Verdict>(verdict, ignoreCase: true);
    }

    private static bool TryStart()
    {
        try
        {
            Idle.Add(Start());
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    private static Process Start() => Process.Start(
        new ProcessStartInfo("node", [Repository.PathOf("tests", "Orca.Runtime.Tests", "Oracles", "verdict.mjs")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
}
