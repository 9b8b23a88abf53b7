using System.Diagnostics;
using System.Globalization;

namespace Orca.Compare.Tools;

/// <summary>A running program, measured from outside, together with its child processes.</summary>
internal sealed class Observed : IDisposable
{
    private readonly Process _process;
    private readonly Task<string> _output;

    public Observed(string line, string processor = Machine.Generator, string? folder = null)
    {
        _process = Process.Start(new ProcessStartInfo("bash", ["-c", $"exec taskset -c {processor} {line} 2>&1"]) { RedirectStandardOutput = true, WorkingDirectory = folder })!;
        _output = _process.StandardOutput.ReadToEndAsync();
    }

    public int Id => _process.Id;

    /// <summary>Gets the processor time so far, in seconds, also of ended children, from the fields utime to cstime of proc_pid_stat(5).</summary>
    public double Cpu => Family(_process.Id).Sum(ReadCpu);

    /// <summary>Gets the part of <see cref="Cpu"/> that the child processes have used.</summary>
    public double ChildCpu => Family(_process.Id).Where(id => id != _process.Id).Sum(ReadCpu);

    public double Megabytes =>
        Family(_process.Id).Sum(id => Parse(File.ReadAllText($"/proc/{id}/statm").Split(' ')[1])) * Environment.SystemPageSize / 1e6;

    public double PeakMegabytes =>
        Parse(File.ReadLines($"/proc/{_process.Id}/status").First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal))[6..^2])
        * 1024 / 1e6;

    public int Descriptors => Directory.GetFileSystemEntries($"/proc/{_process.Id}/fd").Length;

    public int Threads => Directory.GetDirectories($"/proc/{_process.Id}/task").Length;

    /// <summary>Waits until the target has more requests than before.</summary>
    public async Task WaitForLoadAsync(Nginx target, long before)
    {
        // The request for a token comes before the load.
        while (await target.CountRequestsAsync() <= before + 1)
        {
            if (_process.HasExited)
            {
                throw new InvalidOperationException($"The program sent no request: {await _output}");
            }

            await Task.Delay(10);
        }
    }

    /// <summary>Returns the milliseconds of processor time in each second, from now on.</summary>
    public static async Task<double> MeasureUseAsync(Func<double> cpu, TimeSpan length)
    {
        var before = cpu();
        await Task.Delay(length);
        return (cpu() - before) * 1e3 / length.TotalSeconds;
    }

    public Task<string> WaitForEndAsync() => _output;

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }

    private static double ReadCpu(int id) => File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ')[11..15].Sum(Parse) / 100;

    private static double Parse(string number) => double.Parse(number, CultureInfo.InvariantCulture);

    private static IEnumerable<int> Family(int id) => Directory.GetDirectories($"/proc/{id}/task").SelectMany(Children).SelectMany(Family).Append(id);

    private static IEnumerable<int> Children(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(child => (int)Parse(child));
        }
        catch (IOException)
        {
            // The thread has ended.
            return [];
        }
    }
}
