using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Leaders;

/// <summary>Tells the person who starts a run what it is going to do, while there is still time to stop it.</summary>
internal static class RunPreface
{
    public static void Write(PreparedRun run, OrcaOptions options, TextWriter console)
    {
        if (options.Console == ConsoleOutput.None)
        {
            return;
        }

        if (options.Console == ConsoleOutput.Progress && run.Plan.Environments is { } environments)
        {
            // A service that Orca starts has no address yet.
            var target = options.Service is null ? Redaction.HideCredentials(run.Plan).Target : null;
            console.WriteLine(PlainText.OneLine($"Using {environments}.{(target is null ? "" : $" The target is {target}")}"));
        }

        // The progress of a run shows these among its events.
        foreach (var warning in options.Once || options.Console == ConsoleOutput.Verdict ? run.Warnings : [])
        {
            console.WriteLine($"Warning: {PlainText.OneLine(warning)}");
        }
    }
}
