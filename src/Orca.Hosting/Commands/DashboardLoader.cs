using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting.Leaders;

namespace Orca.Hosting.Commands;

/// <summary>Loads Orca.Dashboard and ASP.NET Core only for the commands that need them, so that all others start on the base runtime.</summary>
internal static class DashboardLoader
{
    private static readonly Lazy<bool> HasWebServer = new(FindWebServer);

    /// <summary>Adds the page of <c>--live</c> to the services of a leader. Returns why that isn't possible, or null.</summary>
    public static Problem? AddLivePage(IServiceCollection services)
    {
        Assembly dashboard;
        try
        {
            dashboard = Assembly.Load("Orca.Dashboard");
        }
        catch (FileNotFoundException)
        {
            return new("'--live' needs the package Orca.Dashboard.") { Advice = $"Add it to the project, or add '#:package Orca.Dashboard@{OrcaVersion.Number}'." };
        }

        if (LoadWebServer("--live") is { } missing)
        {
            return missing;
        }

        services.AddSingleton(typeof(IRunWatcher), dashboard.GetType("Orca.Dashboard.LiveServer", throwOnError: true)!);
        return null;
    }

    /// <summary>Makes ASP.NET Core available in a process that was started without it. Returns a problem if it isn't installed.</summary>
    public static Problem? LoadWebServer(string neededBy) => HasWebServer.Value
        ? null
        : new($"'{neededBy}' needs the ASP.NET Core Runtime {Major}, which isn't installed.") { Advice = $"Install it, or the .NET {Major} SDK." };

    // A later ASP.NET Core would need later Microsoft.Extensions assemblies than this process has.
    private static int Major => typeof(IServiceCollection).Assembly.GetName().Version!.Major;

    private static bool FindWebServer()
    {
        if (Type.GetType("Microsoft.AspNetCore.Builder.WebApplication, Microsoft.AspNetCore") is not null)
        {
            return true;
        }

        var installed = new DirectoryInfo(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "Microsoft.AspNetCore.App"));
        var latest = (installed.Exists ? installed.GetDirectories($"{Major}.*") : [])
            .Where(folder => File.Exists(Path.Combine(folder.FullName, "Microsoft.AspNetCore.dll")))
            .MaxBy(folder => Version.TryParse(folder.Name, out var version) ? version : new Version());
        if (latest is not null)
        {
            AssemblyLoadContext.Default.Resolving += (context, name) => Path.Combine(latest.FullName, $"{name.Name}.dll") is var file && File.Exists(file) ? context.LoadFromAssemblyPath(file) : null;
        }

        return latest is not null;
    }
}
