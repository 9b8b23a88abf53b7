using System.Text.RegularExpressions;

namespace Orca.Hosting.Packing;

/// <summary>Runs the <c>dotnet</c> command, and finds the errors in its output.</summary>
internal static partial class DotnetCommand
{
    /// <summary>Runs it, by default in the current folder, and returns all that it writes.</summary>
    public static async Task<(int ExitCode, string Text)> RunAsync(string[] arguments, CancellationToken ct, string? folder = null)
    {
        var first = await RunOnceAsync(arguments, folder, ct).ConfigureAwait(false);
        var hasLostProject = first.ExitCode != 0 && HasLostProject(first.Text);
        return hasLostProject ? await RunOnceAsync(arguments, folder, ct).ConfigureAwait(false) : first;
    }

    // Now and then, the SDK loses the project that it makes in memory for a program in one file. The next try finds it.
    public static bool HasLostProject(string output) => output.Contains("MSB4025", StringComparison.Ordinal);

    public static Task<(int ExitCode, string Text)> BuildAsync(string project, string[] options, CancellationToken ct) =>
        RunAsync(["build", project, "--nologo", "--verbosity", "quiet", .. options], ct);

    private static async Task<(int ExitCode, string Text)> RunOnceAsync(string[] arguments, string? folder, CancellationToken ct)
    {
        var output = await ProcessOutput.ReadAsync(new("dotnet", arguments) { WorkingDirectory = folder }, ct).ConfigureAwait(false);
        return (output.ExitCode, output.Text + output.Errors);
    }

    // One error is part of the sentence, more follow on their own lines.
    public static string Errors(string text)
    {
        var errors = text.Split('\n').Select(line => line.Trim()).Where(line => ErrorLine().IsMatch(line)).Distinct().ToList();
        if (errors is [var only])
        {
            return only;
        }

        return Environment.NewLine + (errors.Count > 0 ? string.Join(Environment.NewLine, errors) : text.Trim());
    }

    [GeneratedRegex(@"\berror\b\s*(\w+\d+|:)", RegexOptions.IgnoreCase)]
    private static partial Regex ErrorLine();
}
