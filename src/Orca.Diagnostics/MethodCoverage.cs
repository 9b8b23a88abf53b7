using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Symbols;
using Orca.Hosting.Services;

namespace Orca.Diagnostics;

/// <summary>Tells which changed methods a process has run, from the list of the methods that it has compiled.</summary>
internal static class MethodCoverage
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static async Task<Outcome<ChangedMethod[]>> ReadAsync(
        int processId, string folder, List<ChangedFile> changes, TimeProvider clock, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            var found = ChangedMethods.Find(Directory.GetFiles(folder, "*.dll"), changes);
            if (!found.TryGet(out var changed, out _) || changed.Length == 0)
            {
                return found;
            }

            using var session = await new DiagnosticsClient(processId)
                .StartEventPipeSessionAsync(Providers.Methods(), either.Token).ConfigureAwait(false);
            var reading = Task.Run(() => ReadCompiled(session.EventStream), either.Token);
            await session.StopAsync(either.Token).ConfigureAwait(false);
            var compiled = await reading.WaitAsync(either.Token).ConfigureAwait(false);
            return Array.ConvertAll(changed, method => method with { HasRun = compiled.Contains(method.Id) });
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            // A note must not cost the comparison, and the parser throws exceptions of any type.
            return new Problem($"Reading the service's methods failed: {e.Message}");
        }
    }

    private static HashSet<MethodId> ReadCompiled(Stream stream)
    {
        List<(long Module, int Token)> methods = [];
        Dictionary<long, Guid> pdbs = [];
        using var source = new EventPipeEventSource(stream);
        var rundown = new ClrRundownTraceEventParser(source);
        rundown.MethodDCStopVerbose += method => methods.Add((method.ModuleID, method.MethodToken));
        rundown.LoaderModuleDCStop += module => pdbs[module.ModuleID] = module.ManagedPdbSignature;
        source.Process();
        return [.. methods.Select(method => new MethodId(pdbs.GetValueOrDefault(method.Module), method.Token))];
    }
}
