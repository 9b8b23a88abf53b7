using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

/// <summary>Coding conventions that no analyzer checks, read from the source files.</summary>
public sealed partial class SourceTests
{
    private const int MaxLines = 500;

    private static readonly string[] VagueNames = ["Common", "Helpers", "Utils", "Managers"];

    [Fact]
    public void Folders_Everywhere_HaveSpecificNames() =>
        Faults.None(
            from file in Files("src", "samples", "tests")
            let name = file.Split('/').Intersect(VagueNames, StringComparer.OrdinalIgnoreCase).FirstOrDefault()
            where name is not null
            select $"{file}: name the folder after what it holds, not {name}");

    [Fact]
    public void Files_Everywhere_HaveAtMost500Lines() =>
        Faults.None(
            from file in Files("src", "samples", "tests")
            let lines = File.ReadLines(Repository.PathOf(file)).Count()
            where lines > MaxLines
            select $"{file} has {lines} lines");

    [Fact]
    public void Files_InLibrariesAndSamples_StartWithTheTypeTheyAreNamedAfter() =>
        Faults.None(
            from file in Files("src", "samples")
            where char.IsUpper(Path.GetFileName(file)[0]) // A program in one file, such as load.cs, is named after what it tests.
            let types = TopLevelTypes().Matches(Text(file)).Select(match => match.Groups["name"].Value).ToArray()
            where types.Length > 0 && types[0] != Path.GetFileName(file).Split('.')[0]
            select $"{file} starts with {types[0]}");

    [Fact]
    public void Namespaces_InLibraries_MatchTheFolders() =>
        Faults.None(
            from file in Files("src")
            let expected = NamespaceOf(file)
            let actual = Namespaces().Matches(Text(file)).Select(match => match.Groups["name"].Value).ToArray()
            where !IsForOneFile(file) && !IsForOtherType(file) && (actual.Length != 1 || actual[0] != expected)
            select $"{file} has the namespace {string.Join(", ", actual)}, not {expected}");

    [Fact]
    public void Methods_Everywhere_AreNeverAsyncVoid() =>
        Faults.None(
            from file in Files("src", "samples", "tests")
            where AsyncVoid().IsMatch(Text(file))
            select $"{file} has an async void method");

    [Fact]
    public void Awaits_InTheRuntime_UseNoConfigureAwait() =>
        Faults.None(
            from file in Files("src/Orca.Runtime")
            where Text(file).Contains(".ConfigureAwait(", StringComparison.Ordinal)
            select $"{file} calls ConfigureAwait");

    private static IEnumerable<string> Files(params string[] folders) =>
        from folder in folders
        where Directory.Exists(Repository.PathOf(folder))
        from path in Directory.EnumerateFiles(Repository.PathOf(folder), "*.cs", SearchOption.AllDirectories)
        let file = Path.GetRelativePath(Repository.Root, path).Replace('\\', '/')
        where !file.Split('/').Any(part => part is "bin" or "obj")
        select file;

    private static string Text(string file) => File.ReadAllText(Repository.PathOf(file));

    private static string NamespaceOf(string file)
    {
        var parts = file.Split('/');
        var root = parts[1] is "Orca.Abstractions" or "Orca.Runtime" or "Shared" ? "Orca" : parts[1];
        return string.Join('.', [root, .. parts[2..^1]]);
    }

    // Extension methods are in the namespace of the type that they extend, where a user finds them.
    private static bool IsForOtherType(string file) => file is "src/Orca.Aspire/OrcaAspireExtensions.cs" or "src/Orca.Dashboard/OrcaDashboardExtensions.cs" or "src/Orca.Elasticsearch/OrcaElasticsearchExtensions.cs"
        or "src/Orca.SignalR/HubUsers.cs" or "src/Orca.Pages/PageUsers.cs" or "src/Orca.Blazor/BlazorUsers.cs"
        or "src/Orca.Hosting/Registration/OrcaRunnerExtensions.cs"
        or "src/Orca.Hosting/Registration/OrcaHostingExtensions.cs" or "src/Orca.Hosting/Registration/OrcaMediumExtensions.cs";

    // A load test in one file needs only 'using Orca;'. What Orca.Sdk adds to it has no namespace.
    private static bool IsForOneFile(string file) => file is "src/Orca.Hosting/Programs/LoadTest.cs" or "src/Orca.Hosting/LoadTestResult.cs" or "src/Orca.Hosting/LoadTestFailedException.cs" or "src/Orca.Hosting/Programs/Stages.cs" or "src/Orca.Runtime/Plans/Load.cs"
        or "src/Orca.Hosting/Programs/LoadTest.Leaks.cs" or "src/Orca.Hosting/Programs/LoadTest.Watching.cs"
        or "src/Orca.Hosting/Programs/LoadTest.Service.cs" or "src/Orca.Hosting/Programs/LoadTest.Comparison.cs"
        or "src/Orca.Hosting/Programs/LoadTest.Workload.cs"
        or "src/Orca.ServiceHook/StartupHook.cs" // .NET looks for it outside any namespace.
        or "src/Orca.Hosting/Programs/LambdaTest.cs" // Its full name is the category of a program's log.
        or "src/Orca.Hosting/Programs/SetUpContext.cs" or "src/Orca.Pages/WebPage.cs" or "src/Orca.Pages/Failures/PageException.cs"
        or "src/Orca.Pages/WebPage.Values.cs" or "src/Orca.Pages/WebPage.Until.cs" or "src/Orca.Pages/WebCall.cs"
        || file.StartsWith("src/Orca.Sdk/", StringComparison.Ordinal);

    [GeneratedRegex(@"^((public|internal|file|sealed|static|abstract|partial|readonly|unsafe|ref) )*(class|struct|interface|enum|record( class| struct)?|delegate [\w<>\[\]?.]+) (?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex TopLevelTypes();

    [GeneratedRegex(@"^namespace (?<name>[\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespaces();

    [GeneratedRegex(@"\basync\s+void\s+\w+\s*[(<]")]
    private static partial Regex AsyncVoid();
}
