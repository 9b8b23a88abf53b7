using System.Diagnostics;
using System.Runtime.InteropServices;
using Orca.Diagnostics.Model;
using Orca.Measurement;

namespace Orca.Diagnostics.Processes;

/// <summary>Asks the system who uses the processors. That costs the target nothing, and works while it stands still.</summary>
internal sealed partial class ProcessorProbe(LocalProcess process, Feed feed)
{
    private static readonly string[] Databases = ["postgres", "mariadbd", "mysqld", "sqlservr", "mongod", "redis-server", "valkey-server"];

    private readonly ControlGroup _group = process.ReadGroup();
    private Dictionary<int, double>? _databases;
    private Reading? _last;

    /// <summary>Adds the figures since the previous call, and returns the processors that the process used.</summary>
    public double Sample(DateTimeOffset now)
    {
        if (process.ReadProcessorTime() is not { } time)
        {
            return 0;
        }

        var next = new Reading(
            now, time.TotalSeconds, Environment.CpuUsage.TotalTime.TotalSeconds, ReadMachine(), ReadWaits(), _group.ReadPeriods());
        (var last, _last) = (_last, next);
        if (last is null || now <= last.At)
        {
            return 0;
        }

        var used = next.Used - last.Used;
        Add(Instrument.ProcessCpu, used);
        Add(Instrument.CpuLimit, _group.Processors ?? double.NaN);
        Add(Instrument.MemoryUse, _group.ReadMemoryUse() ?? double.NaN);
        if (next.Periods.All > 0)
        {
            Add(Instrument.Throttled, (next.Periods.Throttled - last.Periods.Throttled) / Math.Max(1, next.Periods.All - last.Periods.All));
        }

        Add(Instrument.OrcaCpu, next.Orca - last.Orca);
        if (next.Machine.Total > last.Machine.Total && last.Machine.Total > 0)
        {
            var busy = next.Machine.Busy - last.Machine.Busy;
            Add(Instrument.MachineBusy, busy / (next.Machine.Total - last.Machine.Total));
            Add(Instrument.OthersCpu, busy - used);

            // Listing all processes takes time, so it waits until others use a good part of the machine.
            var before = _databases;
            _databases = busy - used >= 0.4 * (next.Machine.Total - last.Machine.Total) ? ReadDatabases() : null;
            if (before is not null && _databases is not null)
            {
                Add(Instrument.DatabaseCpu, _databases.Sum(server => server.Value - before.GetValueOrDefault(server.Key)));
            }
        }

        if (next.Waits.Count > 0 && last.Waits.Count > 0)
        {
            Add(Instrument.CpuWait, next.Waits.Sum(thread => Math.Max(0, thread.Value - last.Waits.GetValueOrDefault(thread.Key))));
        }

        return used / (now - last.At).TotalSeconds;

        void Add(string instrument, double value) => feed.Add(Instrument.Find(instrument), last.At, now, value);
    }

    private static (double Busy, double Total) ReadMachine()
    {
        if (OperatingSystem.IsWindows())
        {
            // The kernel's time includes the idle time.
            return GetSystemTimes(out var idle, out var kernel, out var user)
                ? ((kernel + user - idle) / 1e7, (kernel + user) / 1e7)
                : default;
        }

        return KernelFiles.ReadMachine() is var (busy, total) ? (busy.TotalSeconds, total.TotalSeconds) : default;
    }

    private static Dictionary<int, double> ReadDatabases()
    {
        Dictionary<int, double> times = [];
        foreach (var id in OperatingSystem.IsLinux() ? FindInProc() : Databases.SelectMany(Process.GetProcessesByName).Select(IdOf))
        {
            if (new LocalProcess(id, "").ReadProcessorTime() is { } time)
            {
                times[id] = time.TotalSeconds;
            }
        }

        return times;

        static IEnumerable<int> FindInProc() =>
            LocalProcess.ListProc().Where(id => Databases.Contains(LocalProcess.ReadProc($"{id}/comm")?.Trim()));

        static int IdOf(Process found)
        {
            using (found)
            {
                return found.Id;
            }
        }
    }

    private static IEnumerable<double> Numbers(string? line) => (line ?? "").Split(' ').Select(KernelFiles.Parse).OfType<double>();

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetSystemTimes(out long idle, out long kernel, out long user);

    // Linux counts how long each thread has waited for a processor, in nanoseconds.
    private Dictionary<string, double> ReadWaits()
    {
        Dictionary<string, double> waits = [];
        try
        {
            foreach (var thread in OperatingSystem.IsLinux() ? Directory.GetDirectories($"/proc/{process.Id}/task") : [])
            {
                if (Numbers(LocalProcess.ReadProc($"{thread["/proc/".Length..]}/schedstat")).ToArray() is [> 0, var waited, ..])
                {
                    waits[thread] = waited / 1e9;
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended.
        }

        return waits;
    }

    private sealed record Reading(
        DateTimeOffset At, double Used, double Orca, (double Busy, double Total) Machine, Dictionary<string, double> Waits,
        (double All, double Throttled) Periods);
}
