using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;

namespace Orca.Diagnostics.Symbols;

/// <summary>The methods of a process and their lines, by the addresses of their code. Not thread-safe.</summary>
internal sealed class MethodTable
{
    public const int MaxMethods = 1_000_000;

    // The runtime cuts a longer map off.
    private const int MaxOffsets = 7_000;

    private readonly List<Code> _methods;
    private readonly Dictionary<long, Module> _moduleById;
    private readonly Modules _modules;
    private readonly Dictionary<ulong, CallFrame?> _frames = [];

    private MethodTable(List<Code> methods, Dictionary<long, Module> moduleById, ProcessFiles files)
    {
        (_methods, _moduleById) = (methods, moduleById);
        _methods.Sort((a, b) => a.Start.CompareTo(b.Start));
        var entries = methods.Where(code => code.Frame.Method is "Main" or "<Main>$" or "<Main>" or "main@");
        _modules = new(files, [.. entries.Select(code => moduleById.GetValueOrDefault(code.Module)).OfType<Module>()]);
    }

    /// <summary>Gets how many methods were called so often that the JIT has compiled them again.</summary>
    public int Optimized { get; private init; }

    /// <summary>Reads the list that a session ends with. Blocks.</summary>
    public static MethodTable Read(Stream stream, ProcessFiles files)
    {
        List<Code> methods = [];
        Dictionary<long, Module> modules = [];
        using var source = new EventPipeEventSource(stream);
        var rundown = new ClrRundownTraceEventParser(source);

        // A method can be compiled several times, and each map comes just before its code. Precompiled code has none.
        (long Method, (int Native, int IL)[] Offsets) map = (0, []);
        rundown.MethodILToNativeMapDCStop += data => map = (data.MethodID, data.CountOfMapEntries >= MaxOffsets
            ? []
            : [.. Enumerable.Range(0, data.CountOfMapEntries).Select(index => (data.NativeOffset(index), data.ILOffset(index)))]);
        var optimized = 0;
        rundown.MethodDCStopVerbose += method =>
        {
            optimized += method.OptimizationTier == OptimizationTier.OptimizedTier1 ? 1 : 0;
            if (methods.Count < MaxMethods)
            {
                var frame = new CallFrame(method.MethodNamespace, method.MethodName) { Token = method.MethodToken };
                var offsets = map.Method == method.MethodID ? map.Offsets : [];
                methods.Add(new(method.MethodStartAddress, method.MethodSize, method.IsDynamic ? 0 : method.ModuleID, frame, offsets));
            }

            map = (0, []);
        };
        rundown.LoaderModuleDCStop += module =>
            modules[module.ModuleID] = new(module.ModuleILPath, module.ManagedPdbSignature, module.ManagedPdbBuildPath);
        source.Process();
        return new(methods, modules, files) { Optimized = optimized };
    }

    /// <summary>Returns whether the process has code for such a method, which it gets when it first calls it.</summary>
    public bool HasRun(Func<CallFrame, bool> isWanted) => _methods.Exists(code => isWanted(code.Frame));

    /// <summary>Returns the frame of a return address. That can be the start of the next line, so the byte before it counts.</summary>
    public CallFrame? FindCaller(ulong address) => Find(address - 1);

    public CallFrame? Find(ulong address) => _frames.TryGetValue(address, out var frame) ? frame : _frames[address] = Search(address);

    private CallFrame? Search(ulong address)
    {
        var (first, last) = (0, _methods.Count);
        while (first < last)
        {
            var middle = (first + last) / 2;
            (first, last) = _methods[middle].Start <= address ? (middle + 1, last) : (first, middle);
        }

        if (first == 0 || _methods[first - 1] is var code && address >= code.Start + (ulong)code.Size)
        {
            return null;
        }

        if (code.Frame.IsGenerated || !_moduleById.TryGetValue(code.Module, out var module))
        {
            return code.Frame;
        }

        if (!_modules.IsOwn(module))
        {
            return code.Frame with { Package = module.Name };
        }

        return code.Frame with { IsOwn = true, Line = _modules.FindLines(module)?.Find(code.Frame.Token, code.FindOffset(address)) };
    }

    private sealed record Code(ulong Start, int Size, long Module, CallFrame Frame, (int Native, int IL)[] Offsets)
    {
        // Inlined code has the offset of its call. Negative offsets stand for the prolog, the epilog, and code without IL.
        public int? FindOffset(ulong address) =>
            Offsets.Where(entry => (uint)entry.Native <= address - Start).OrderBy(entry => entry.Native).ToList() is [.., (_, >= 0) entry]
                ? entry.IL
                : null;
    }
}
