using System.Runtime.InteropServices;
using System.Text.Json;
using Orca.Profile;

// Merges what StartupHook has recorded into the profile of Orca.Runtime.
if (args is not [var recordings, var assemblies, var profile])
{
    await Console.Error.WriteLineAsync("Usage: Orca.Profile RECORDINGS ASSEMBLIES FILE.mibc");
    return 2;
}

var framework = RuntimeEnvironment.GetRuntimeDirectory();
var methods = Directory.GetFiles(recordings)
    .SelectMany(file => JsonSerializer.Deserialize<RecordedMethod[]>(File.ReadAllText(file))!)
    .Where(method => method.ListAssemblies().All(IsKnownToRuntime))
    .DistinctBy(method => JsonSerializer.Serialize(method))
    .ToList();
using var writer = new MibcWriter([framework, assemblies]);
writer.Write(profile, methods);
Console.WriteLine($"{profile} has {methods.Count} methods.");
return 0;

// The code in Orca.Runtime.dll can't name the types of an assembly that uses it.
bool IsKnownToRuntime(string assembly) =>
    assembly is "Orca.Runtime" or "Orca.Abstractions" || File.Exists(Path.Combine(framework, $"{assembly}.dll"));
