using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;

namespace Orca.Isolation;

/// <summary>The lifetime of a test's hosted services, which they know as <c>IHostApplicationLifetime</c>.</summary>
internal sealed class HostLifetime
{
    private const string Name = "Orca.HostLifetime";

    public CancellationTokenSource Started { get; } = new();

    public CancellationTokenSource Stopping { get; } = new();

    public CancellationTokenSource Stopped { get; } = new();

    public Action<string>? StopRun { get; set; }

    public void Stop(string reason)
    {
        if (!Stopping.IsCancellationRequested)
        {
            StopRun?.Invoke(reason);
        }
    }

    /// <summary>Implements the test's own copy of the interface.</summary>
    /// <remarks>A <see cref="DispatchProxy"/> lives as long as Orca, so it can't refer to a package that can be unloaded.</remarks>
    public object Implement(Type contract)
    {
        Dictionary<string, Delegate> methods = new()
        {
            ["get_ApplicationStarted"] = () => Started.Token,
            ["get_ApplicationStopping"] = () => Stopping.Token,
            ["get_ApplicationStopped"] = () => Stopped.Token,
            ["StopApplication"] = () => Stop("a hosted service called StopApplication"),
        };
        var type = DefineType(contract, methods);
        var lifetime = Activator.CreateInstance(type)!;
        foreach (var (name, body) in methods)
        {
            type.GetField(name)!.SetValue(lifetime, body);
        }

        return lifetime;
    }

    // Each method calls the delegate in the field of the same name.
    private static Type DefineType(Type contract, Dictionary<string, Delegate> methods)
    {
        using var context = AssemblyLoadContext.EnterContextualReflection(contract.Assembly);
        var module = AssemblyBuilder.DefineDynamicAssembly(new(Name), AssemblyBuilderAccess.RunAndCollect).DefineDynamicModule(Name);
        var type = module.DefineType(Name, TypeAttributes.Public | TypeAttributes.Sealed, typeof(object), [contract]);
        foreach (var (name, body) in methods)
        {
            var method = type.DefineMethod(name, MethodAttributes.Public | MethodAttributes.Virtual, body.Method.ReturnType, []);
            var code = method.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldfld, type.DefineField(name, body.GetType(), FieldAttributes.Public));
            code.Emit(OpCodes.Callvirt, body.GetType().GetMethod(nameof(Action.Invoke))!);
            code.Emit(OpCodes.Ret);
        }

        return type.CreateType();
    }
}
