using System.Diagnostics;
using System.Globalization;

namespace Orca.Compare.Tools;

/// <summary>Runs a process on the load generator's processor, and returns its output and its processor time.</summary>
internal sealed record Command(string Output, double CpuSeconds, double Seconds)
{
    /// <summary>Begins a line whose <see cref="PeakMegabytes"/> is wanted.</summary>
    public const string WithPeak = "/usr/bin/time -f 'peak %M '";

    public double PeakMegabytes => Parse(Output.Split("peak ")[^1].Split(' ')[0]) * 1024 / 1e6;

    public static async Task<Command> RunAsync(string line, string processor)
    {
        // The shell's 'time' prints the processor time of the command after it has ended.
        var info = new ProcessStartInfo("bash", ["-c", $"TIMEFORMAT='times %U %S %R'; time taskset -c {processor} {line}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(info)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        var text = await errors;
        var times = text.Split('\n').LastOrDefault(l => l.StartsWith("times ", StringComparison.Ordinal))?.Split(' ');
        if (process.ExitCode != 0 || times is null)
        {
            throw new InvalidOperationException($"'{line}' ended with {process.ExitCode}: {text}{output}");
        }

        return new(output + text, Parse(times[1]) + Parse(times[2]), Parse(times[3]));
    }

    private static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
