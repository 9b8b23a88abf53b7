using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.Extensions.Configuration;
using Orca.Hosting.Configuration;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>
/// A package that is loaded by its name when a run asks for it, so that other programs don't carry its dependencies.
/// It is the program's own copy, that of the tool that started the program, or one from a feed.
/// </summary>
/// <remarks>
/// Each has a class <c>NAME.EntryPoint</c>. Except in Orca.Diagnostics, its method <c>Add(OrcaLeaderBuilder, IConfiguration)</c>
/// adds the services. A program can get the package from a tool of another release, so that signature never changes.
/// </remarks>
internal sealed record OptionalPackage(string Name)
{
    public static readonly OptionalPackage OpenTelemetry = new("Orca.OpenTelemetry") { CanBorrow = File.Exists };

    // These use internal types, so only the program's own release fits.
    public static readonly OptionalPackage Dashboard = new("Orca.Dashboard");
    public static readonly OptionalPackage Elasticsearch = new("Orca.Elasticsearch") { CanBorrow = IsOfThisRelease };
    public static readonly OptionalPackage Diagnostics = new("Orca.Diagnostics") { CanBorrow = IsOfThisRelease, IsKeptApart = true };

    /// <summary>Gets whether the tool's file fits if the program lacks the package, or null to never use that file.</summary>
    private Func<string, bool>? CanBorrow { get; init; }

    /// <summary>Gets whether its libraries get a separate load context, so that they never decide which versions a test gets.</summary>
    private bool IsKeptApart { get; init; }

    /// <summary>Adds the package's services, with the settings that have a value. Returns a problem if the package is missing.</summary>
    public Problem? AddTo(OrcaLeaderBuilder leader, string option, params (string Key, string? Value)[] settings)
    {
        if (Find()?.GetType($"{Name}.EntryPoint") is not { } entryPoint)
        {
            var withTool = StartingTool.Folder is null ? "Start the test with 'orca run'" : $"Update the tool to {OrcaVersion.Number}";
            var otherWay = CanBorrow is null ? "Add it to the project" : withTool;
            return new($"'{option}' needs the package {Name}.")
            {
                Advice = $"{otherWay}, or add '#:package {Name}@{OrcaVersion.Number}'.",
            };
        }

        var given = settings.Where(setting => setting.Value is not null).ToDictionary();
        var add = entryPoint.GetMethod("Add")!.CreateDelegate<Action<OrcaLeaderBuilder, IConfiguration>>();
        add(leader, new ConfigurationBuilder().AddInMemoryCollection(given).Build());
        return null;
    }

    /// <summary>Loads the program's own copy, or else the tool's. Returns null if neither fits.</summary>
    public Assembly? Find()
    {
        if (!IsKeptApart)
        {
            return LoadOwn() ?? Borrow(StartingTool.Folder);
        }

        // A host that is published as a single file has the package inside.
        var isSingleFile = Assembly.GetEntryAssembly()?.Location is "";
        return Borrow(AppContext.BaseDirectory) ?? Borrow(StartingTool.Folder) ?? (isSingleFile ? LoadOwn() : null);
    }

    /// <summary>Downloads a release of the package with its dependencies, and returns the paths of their assemblies.</summary>
    public async Task<Outcome<string[]>> FetchAsync(string release, PackageOptions options, TimeProvider clock, CancellationToken ct)
    {
        var resolved = await new PackageResolver(options, clock).ResolveAsync(new(Name, release), ct).ConfigureAwait(false);
        if (!resolved.TryGet(out var pinned, out var problems))
        {
            return problems;
        }

        var installed = await new PackageInstaller(options, clock: clock).InstallAsync(pinned, ct).ConfigureAwait(false);
        return installed.TryGet(out var package, out problems)
            ? package.Assets.Where(file => file.Asset.Kind == AssetKind.Assembly).Select(assembly => assembly.File).ToArray()
            : problems;
    }

    /// <summary>Loads the package from files that include its libraries.</summary>
    public Assembly Open(string[] files)
    {
        var file = Array.Find(files, file => Path.GetFileName(file) == $"{Name}.dll")!;
        return IsKeptApart ? new PrivateContext(Name, files).LoadFromAssemblyPath(file) : Assembly.LoadFrom(file);
    }

    private static bool IsOfThisRelease(string file) =>
        File.Exists(file) && FileVersionInfo.GetVersionInfo(file).ProductVersion?.Split('-', '+')[0] == OrcaVersion.Number;

    private Assembly? LoadOwn()
    {
        try
        {
            return Assembly.Load(Name);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private Assembly? Borrow(string? folder) => folder is not null && CanBorrow?.Invoke(Path.Combine(folder, $"{Name}.dll")) == true
        ? Open(Directory.GetFiles(folder, "*.dll"))
        : null;

    private sealed class PrivateContext(string name, string[] files) : AssemblyLoadContext(name)
    {
        private static readonly string[] Shared = ["Orca.", "Microsoft.Extensions.", "Microsoft.AspNetCore.", "System."];

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            var isShared = Array.Exists(Shared, prefix => assemblyName.Name!.StartsWith(prefix, StringComparison.Ordinal));
            var file = Array.Find(files, file => Path.GetFileNameWithoutExtension(file) == assemblyName.Name);
            return isShared || file is null ? null : LoadFromAssemblyPath(file);
        }
    }
}
