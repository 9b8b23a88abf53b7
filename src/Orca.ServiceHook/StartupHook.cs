using System.Diagnostics;
using Orca.ServiceHook;

/// <summary>.NET calls this before the service's Main. It requires this name, without a namespace.</summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        // The programs that the service starts get only the other hooks.
        var own = typeof(StartupHook).Assembly.Location;
        var hooks = Environment.GetEnvironmentVariable(HookProtocol.Variable)?.Split(Path.PathSeparator) ?? [];
        var others = Array.FindAll(hooks, path => Path.GetFileName(path) != Path.GetFileName(own));
        Environment.SetEnvironmentVariable(HookProtocol.Variable, others is [] ? null : string.Join(Path.PathSeparator, others));
        DiagnosticListener.AllListeners.Subscribe(new ServiceObserver(new()));
    }
}
