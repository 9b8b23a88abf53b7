using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Diagnostics.NETCore.Client;
using Orca.Execution.Connections;
using Orca.Hosting.Services;
using Orca.Plans;

namespace Orca.Diagnostics.Processes;

/// <summary>Finds the processes that the options name.</summary>
internal static class ProcessSearch
{
    private const string NameIt = "Name the service with '--diagnose-process ID or NAME'.";
    private const string Elsewhere = "For a container or another machine, run 'orca watch' beside the service, "
        + "and name its Redis with '--redis' or '--diagnose-redis'. For other languages, use '--diagnose-otlp'.";

    private const int MostLooks = 5, WindowsKernel = 4;

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(250);

    public static bool IsAddress(string text) =>
        text.Contains("://", StringComparison.Ordinal) && Uri.TryCreate(text, UriKind.Absolute, out _);

    public static bool IsSameName(string one, string other) =>
        string.Equals(WithoutExtension(one), WithoutExtension(other), StringComparison.OrdinalIgnoreCase);

    public static async Task<Outcome<LocalProcess[]>> ByIdOrNameAsync(string text, TimeProvider clock, CancellationToken ct)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return LocalProcess.Find(id) is { } process
                ? new[] { process }
                : new Problem($"No process has the ID {id}.") { Advice = List(FindDotnet()) };
        }

        if (FindDotnet() is not { } all)
        {
            return new Problem($"This system can't list its .NET processes, such as '{text}'.") { Advice = "Name it by its ID." };
        }

        if (!all.Exists(process => IsSameName(process.Name, text)))
        {
            all.AddRange(await SharedSockets.FindAsync(clock, ct).ConfigureAwait(false));
        }

        if (all.FindAll(process => IsSameName(process.Name, text)) is [_, ..] found)
        {
            return found.ToArray();
        }

        var namesakes = FindAll(LocalProcess.ListProc()).Where(process => IsSameName(process.Name, text));
        return namesakes.Select(process => Unreachable.FindCause(process, isWindows: false)).FirstOrDefault(cause => cause is not null)
            ?? new Problem($"No .NET process of this user is named '{text}'.") { Advice = $"{List(all)} {Elsewhere}" };
    }

    /// <summary>Finds the processes at which requests to an address arrive, by the route that the settings choose.</summary>
    public static async Task<Outcome<LocalProcess[]>> ByAddressAsync(
        Uri? target, HttpSettings http, TimeProvider clock, CancellationToken ct)
    {
        if (target is not { Port: > 0 })
        {
            return new Problem("'--diagnose' needs a target with a port, and the plan has none.") { Advice = NameIt };
        }

        var routes = new Routes(http, target, clock);
        if (routes.SocketFor(target.IdnHost, target.Port) is { } path)
        {
            return BySocket(path);
        }

        var chosen = routes.AddressesFor(target.IdnHost, target.Port) is { } route
            ? await route.GetAsync(target.IdnHost, ct).ConfigureAwait(false)
            : null;
        var host = chosen is null ? target.Host : $"{target.Host} at {string.Join<IPAddress>(", ", chosen)}";
        var addresses = (chosen ?? await ResolveAsync(target, ct).ConfigureAwait(false)).Where(IsLocal).ToArray();
        if (addresses is [])
        {
            return new Problem($"'--diagnose' watches a process on this machine, and {host} isn't this machine.")
            {
                Advice = Elsewhere,
            };
        }

        var place = chosen is null ? $"port {target.Port}" : $"port {target.Port} of {string.Join<IPAddress>(", ", addresses)}";
        return await ByPortAsync(addresses, target.Port, place, clock, ct).ConfigureAwait(false);
    }

    /// <summary>Says why a process can't be watched, or returns null. On Windows, connecting would wait for its pipe to appear.</summary>
    /// <param name="process">The process.</param>
    /// <param name="dotnet">The processes that have a diagnostics pipe, or null if they are unknown.</param>
    public static Problem? CheckOnWindows(LocalProcess process, IReadOnlyList<LocalProcess>? dotnet)
    {
        if (process.Id == WindowsKernel)
        {
            return new("The target's port belongs to HTTP.sys, which passes requests on to IIS or another service.")
            {
                Advice = $"{NameIt} For IIS, that is iisexpress, or w3wp, which needs Orca to run as administrator. {List(dotnet)}",
            };
        }

        return dotnet is null || dotnet.Any(other => other.Id == process.Id) ? null : NotDotnet(process);
    }

    public static Problem NotDotnet(LocalProcess process) => new($"{process} isn't a .NET process, or its diagnostics are switched off.")
    {
        Advice = "If it is a proxy, name the service behind it with '--diagnose-process ID or NAME'. " + Elsewhere,
    };

    private static Outcome<LocalProcess[]> BySocket(string path) => FindAll(PortOwners.FindForSocket(path)) is [_, ..] found
        ? found
        : new Problem($"Orca found no process that listens on {path}.")
        {
            Advice = "Start the service first, or name it with '--diagnose-process ID or NAME'.",
        };

    private static async Task<Outcome<LocalProcess[]>> ByPortAsync(
        IPAddress[] addresses, int port, string place, TimeProvider clock, CancellationToken ct)
    {
        for (var look = 0; look < MostLooks; look++)
        {
            if (await PortOwners.FindAsync(addresses, port, clock, ct).ConfigureAwait(false) is not { } owners)
            {
                return await ExplainNoListenerAsync(addresses, port, place, clock, ct).ConfigureAwait(false);
            }

            if (FindAll(owners) is [_, ..] found)
            {
                return found;
            }

            // While a process exits, its port is open for a moment without an owner.
            await Task.Delay(BetweenLooks, clock, ct).ConfigureAwait(false);
        }

        if (Environment.IsPrivilegedProcess)
        {
            return new Problem($"The process on {place} is hidden from Orca, such as in another container.")
            {
                Advice = $"{NameIt} {Elsewhere}",
            };
        }

        return new Problem($"The process on {place} belongs to another user, or is hidden from Orca.")
        {
            Advice = $"{Unreachable.AdviseOnUser(OperatingSystem.IsWindows())} {NameIt}",
        };
    }

    private static LocalProcess[] FindAll(IEnumerable<int> ids) => [.. ids.Select(LocalProcess.Find).OfType<LocalProcess>()];

    // The kernel forwards a container's published port, so no process has to listen on it.
    private static async Task<Problem> ExplainNoListenerAsync(
        IPAddress[] addresses, int port, string place, TimeProvider clock, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(BetweenLooks * 4, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(addresses, port, either.Token).ConfigureAwait(false);
            if (PortOwners.ListListeners() is null)
            {
                return new($"Connections to {place} are forwarded, or reach a process that neither the system nor lsof lists.")
                {
                    Advice = $"Install lsof if it is missing. {NameIt} {Elsewhere}",
                };
            }

            return new($"Connections to {place} are forwarded, as for a container's published port, so Orca can't tell the process.")
            {
                Advice = $"{NameIt} {Elsewhere}",
            };
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            return new($"Nothing on this machine listens on {place}, so there is no process to diagnose.")
            {
                Advice = "Start the service first.",
            };
        }
    }

    private static string WithoutExtension(string name) =>
        Path.GetExtension(name).ToUpperInvariant() is ".DLL" or ".EXE" ? name[..^".dll".Length] : name;

    // A process that is killed leaves the file of its socket behind, and another process or a thread can get its ID.
    // Returns null if the system can't list them.
    public static List<LocalProcess>? FindDotnet(Func<IEnumerable<int>>? listPublished = null)
    {
        var ids = FindInProc().ToList();
        try
        {
            ids.InsertRange(0, (listPublished ?? DiagnosticsClient.GetPublishedProcesses)());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DiagnosticsClientException)
        {
            if (ids.Count == 0)
            {
                return null;
            }
        }

        return [.. FindAll(ids.Distinct()).Where(process => !process.LacksDiagnostics)];
    }

    // In another container, a process has its socket in another temporary folder.
    private static IEnumerable<int> FindInProc() => LocalProcess.ListProc().Where(id => new LocalProcess(id, "").HasRuntime);

    private static string List(IEnumerable<LocalProcess>? dotnet) => dotnet?.Where(one => !one.IsOrca).Take(10).ToList() is [_, ..] running
        ? $"These .NET processes run: {string.Join(", ", running.Select(one => one.Id == 0 ? one.Name : $"{one.Name} ({one.Id})"))}."
        : "Start the service first.";

    private static async Task<IPAddress[]> ResolveAsync(Uri target, CancellationToken ct)
    {
        if (target.Host == "localhost" || target.Host.EndsWith(".localhost", StringComparison.Ordinal))
        {
            return [IPAddress.Loopback, IPAddress.IPv6Loopback];
        }

        try
        {
            return IPAddress.TryParse(target.IdnHost, out var address)
                ? [address]
                : await Dns.GetHostAddressesAsync(target.IdnHost, ct).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return [];
        }
    }

    private static bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address) || PortOwners.IsAny(address)
        || NetworkInterface.GetAllNetworkInterfaces().SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(address));
}
