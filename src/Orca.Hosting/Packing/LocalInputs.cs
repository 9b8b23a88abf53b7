using System.Collections;
using System.IO.Compression;
using Orca.Packages;
using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Packing;

/// <summary>Finds what a test's code reads on this machine, but doesn't get on drones.</summary>
/// <param name="code">The code of the test and of the projects that it references.</param>
/// <param name="packed">The paths of the package's files, from the folder of its assemblies.</param>
/// <param name="folders">The folders in which the code finds files here.</param>
/// <param name="variables">The names of this machine's environment variables.</param>
internal sealed class LocalInputs(CodeUses code, IReadOnlySet<string> packed, string[] folders, string[] variables)
{
    private const string GetVariable = "System.Environment.GetEnvironmentVariable";
    private const string Configuration = "Microsoft.Extensions.Configuration";
    private const string ParameterAdvice = "If they need it, declare it with test.Parameter, and pass it as an option.";

    private bool BuildsHost => Calls("Microsoft.Extensions.Hosting.Host.Create*", "Microsoft.AspNetCore.Builder.WebApplication.Create*");

    /// <summary>Lists a warning for each such input of a package, except for the files that another warning has named.</summary>
    public static IReadOnlyList<string> Find(string package, string projectFolder, params IEnumerable<string> named)
    {
        using var zip = ZipFile.OpenRead(package);
        var (code, packed) = (new CodeUses(), new HashSet<string>(named));
        foreach (var entry in zip.Entries)
        {
            if (Uri.UnescapeDataString(entry.FullName).Split('/', 3) is not ["lib", _, var path])
            {
                continue;
            }

            packed.Add(path);
            if (path == entry.Name && path.EndsWith(".dll", StringComparison.OrdinalIgnoreCase))
            {
                AddCode(entry, code);
            }
        }

        string[] variables = [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => (string)variable.Key)];
        return [.. new LocalInputs(code, packed, [projectFolder, Environment.CurrentDirectory], variables).List()];
    }

    /// <summary>Lists the warnings.</summary>
    public IEnumerable<string> List()
    {
        foreach (var path in FindPaths())
        {
            var advice = path.Contains("data/", StringComparison.Ordinal) ? "set Pack on its item." : "move it into the folder 'data'.";
            yield return $"The code names the {path}, which drones don't get. If they need it, {advice}";
        }

        foreach (var name in FindVariables())
        {
            yield return $"The code reads {name}, which drones don't get. {ParameterAdvice} For a password, use a secret.";
        }

        if (code.ReadsArguments || Calls("System.Environment.GetCommandLineArgs", "System.Environment.get_CommandLine"))
        {
            yield return $"The code reads its command line (args), which drones don't get. {ParameterAdvice}";
        }

        if (Calls("System.Console.Read*", "System.Console.get_In", "System.Console.OpenStandardInput"))
        {
            yield return $"The code reads the standard input, which drones don't get. {ParameterAdvice}";
        }

        if (Calls($"{Configuration}.UserSecretsConfigurationExtensions.*"))
        {
            yield return "The code reads your user secrets, which drones don't get. If they need one, name it with plan.Secret.";
        }

        if (Calls(
            "System.DateTime.get_Now", "System.DateTime.get_Today", "System.DateTime.ToLocalTime", "System.DateTimeOffset.get_Now",
            "System.DateTimeOffset.ToLocalTime", "System.DateTimeOffset.get_LocalDateTime", "System.TimeZoneInfo.get_Local",
            "System.TimeProvider.GetLocalNow"))
        {
            yield return "The code reads the local time, but each drone has its own time zone. If that matters, use UTC, or name a zone.";
        }
    }

    private static void AddCode(ZipArchiveEntry entry, CodeUses code)
    {
        try
        {
            using var assembly = AssemblyMetadata.Open(entry.ReadAllBytes());
            if (assembly is not null)
            {
                code.Add(assembly);
            }
        }
        catch (BadImageFormatException)
        {
            // A native or obfuscated library doesn't show what it reads.
        }
    }

    private IEnumerable<string> FindPaths()
    {
        // A folder or a full path can also be the path of a URL, so these count only if the code uses files at all.
        var usesFiles = Calls("System.IO.File*", "System.IO.Directory*", "System.IO.Path.*");
        foreach (var path in code.Literals.Union(BuildsHost ? ["appsettings.json"] : []).Order(StringComparer.Ordinal))
        {
            var isRooted = Path.IsPathRooted(path);
            if (IsPacked(path) || packed.Contains($"data/{path}") || (isRooted && !usesFiles))
            {
                continue;
            }

            var places = Array.ConvertAll(folders, folder => Path.Combine(folder, path));
            if (places.Any(File.Exists))
            {
                yield return $"file {path}";
            }
            else if (usesFiles && !isRooted && path.Any(char.IsLetter) && places.Any(Directory.Exists))
            {
                yield return $"folder {path}";
            }
        }
    }

    private bool IsPacked(string path)
    {
        var plain = string.Join('/', path.Split('/', '\\').Where(name => name is not ("." or "")));
        return packed.Contains(plain)
            || (plain.Split('/') is ["data", ..] && !folders.Any(folder => File.Exists(Path.Combine(folder, plain))));
    }

    // A variable that isn't set here has no value that drones could miss.
    private List<string> FindVariables()
    {
        var comparer = OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var direct = code.Calls.Where(call => call.Method == GetVariable).Select(call => call.Literal).ToList();
        var readsAny = direct.Contains(null) || Calls(
            $"{GetVariable}s", "System.Environment.ExpandEnvironmentVariables", $"{Configuration}.EnvironmentVariablesExtensions.*");

        // Other code gets the name from elsewhere. A literal such as "user" or "home" rarely means the machine's variable.
        var indirect = variables.Where(name => (readsAny || BuildsHost) && !ChildEnvironment.Default.Passes(name) && IsNamed(name));
        List<string> found = [.. variables.Intersect(direct, comparer).Union(indirect).Order(StringComparer.Ordinal)
            .Select(name => $"the environment variable {name}")];
        return readsAny && found.Count == 0 ? ["environment variables"] : found;
    }

    private bool IsNamed(string variable) => code.Literals.Any(literal =>
        literal.Replace(":", "__", StringComparison.Ordinal).Equals(variable, StringComparison.OrdinalIgnoreCase)
        || literal.Contains($"%{variable}%", StringComparison.OrdinalIgnoreCase));

    private bool Calls(params string[] methods) => code.Calls.Any(call => methods.Any(method =>
        method is [.. var start, '*'] ? call.Method.StartsWith(start, StringComparison.Ordinal) : call.Method == method));
}
