using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Tracing;
using System.Reflection;
using System.Text.Json;
using Orca.Profile;

/// <summary>Records each method that a process runs, with its type arguments, into the folder that <c>ORCA_PROFILE</c> names.</summary>
[SuppressMessage("Design", "CA1050", Justification = ".NET looks for this name outside any namespace.")]
internal sealed class StartupHook : EventListener
{
    private const int Compiled = 143, Precompiled = 159;
    private const EventKeywords Jit = (EventKeywords)0x10, Compilation = (EventKeywords)0x20_0000_0000;

    private static readonly ConcurrentDictionary<ulong, bool> Handles = new();

    public static void Initialize()
    {
        if (Environment.GetEnvironmentVariable("ORCA_PROFILE") is not { } folder)
        {
            return;
        }

        var listener = new StartupHook();
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            // The events arrive late. Those of the code below aren't wanted.
            Thread.Sleep(1_000);
            listener.Dispose();
            var methods = Handles.Keys.Select(Describe).OfType<RecordedMethod>().ToList();
            File.WriteAllText(Path.Combine(folder, $"{Environment.ProcessId}.json"), JsonSerializer.Serialize(methods));
        };
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime")
        {
            EnableEvents(eventSource, EventLevel.Verbose, Jit | Compilation);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        // The handle of a dynamic method can be freed.
        var isStatic = eventData.EventId == Compiled && ((uint)eventData.Payload![5]! & 1) == 0;
        if (isStatic || (eventData.EventId == Precompiled && (ulong)eventData.Payload![4]! != 0))
        {
            Handles[(ulong)eventData.Payload![0]!] = true;
        }
    }

    // Public reflection refuses the shared instantiations over __Canon, which are most of the profile.
    private static RecordedMethod? Describe(ulong handle)
    {
        const BindingFlags Any = BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var info = typeof(RuntimeMethodHandle).GetMethod("GetMethodInfo", Any)!.Invoke(RuntimeMethodHandle.FromIntPtr((nint)handle), null);
        var token = (int)Ask("GetMethodDef")!;
        var arguments = (Type[]?)Ask("GetMethodInstantiationInternal") ?? [];
        var isStub = (token & 0xFFFFFF) == 0;
        return isStub ? null : new(token, Describe((Type)Ask("GetDeclaringType")!), [.. arguments.Select(Describe)]);

        object? Ask(string name) => typeof(RuntimeMethodHandle).GetMethods(Any)
            .First(method => method.Name == name && method.GetParameters() is [{ ParameterType.Name: "IRuntimeMethodInfo" }])
            .Invoke(null, [info]);
    }

    private static RecordedType Describe(Type type) => type.IsArray
        ? new(RecordedType.Array, type.GetArrayRank(), [Describe(type.GetElementType()!)])
        : new(type.Assembly.GetName().Name!, type.MetadataToken, [.. type.GetGenericArguments().Select(Describe)]);
}
