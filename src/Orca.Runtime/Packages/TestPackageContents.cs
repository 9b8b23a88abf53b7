using System.Collections.Immutable;
using System.Reflection.Metadata;
using System.Xml;
using NuGet.Frameworks;
using NuGet.Packaging;
using NuGet.Packaging.Core;
using NuGet.Versioning;

namespace Orca.Packages;

/// <summary>The plan and the tests of a package, read without running its code.</summary>
/// <param name="PlanJson">The text of <c>orca.json</c> at the package's root, or null.</param>
/// <param name="Tests">The tests found, by name.</param>
/// <param name="Contract">The lower bound of the package's dependency on Orca.Abstractions.</param>
internal sealed record TestPackageContents(string? PlanJson, ImmutableArray<TestDescription> Tests, string Contract)
{
    /// <summary>The test that stands for the scenarios of a program. A packed program's plan uses it for all its scenarios.</summary>
    public const string ProgramTest = "program";

    public const string ResultsCall = "Results";

    private const string PlanFileName = "orca.json";

    /// <summary>Gets the test that stands for the scenarios of the package's program, or null if the package isn't a program that calls <c>LoadTest.RunAsync</c>.</summary>
    public TestDescription? Program => Tests.FirstOrDefault(test => test.TypeName.Length == 0);

    /// <summary>Gets the name of the assembly that stands for the application.</summary>
    public string MainAssembly => (Program ?? Tests[0]).Assembly;

    /// <summary>Gets what the package needs from the process that loads it.</summary>
    public required ProcessNeeds Needs { get; init; }

    /// <summary>Gets the startup class of the package, as the full name of its type and the assembly's name, or null.</summary>
    public TypeName? Startup { get; init; }

    /// <summary>Gets the methods of <c>LoadTest</c> that the package calls, but that take effect only if the program leads the run itself.</summary>
    public ImmutableArray<string> LeaderCalls { get; init; } = [];

    /// <summary>Gets whether the package's program has a <c>SetUp</c> or a <c>TearDown</c>.</summary>
    public bool HasLeaderCode => LeaderCalls.Any(call => call != ResultsCall);

    /// <summary>Reads an installed package; a problem if it has no tests, two tests with one name, or references that can't be satisfied here.</summary>
    public static Outcome<TestPackageContents> Read(InstalledPackage package)
    {
        var name = package.Lock.Root.ToString();
        try
        {
            using var types = new TypeSearch(package);
            var contract = ReadContract(package, types);
            if (SharedAssemblies.Check(name, SharedAssemblies.ContractName, contract) is { } declined)
            {
                return declined;
            }

            if (!ProcessNeeds.Read(package, [.. types.Own.Select(assembly => assembly.Name)]).TryGet(out var needs, out var unmet))
            {
                return unmet;
            }

            if (!FindTests(name, types).TryGet(out var tests, out var problems) || !FindStartups(name, types).TryGet(out var startups, out problems))
            {
                return problems;
            }

            return new TestPackageContents(PlanText(package), [.. tests], contract.ToNormalizedString())
            {
                Needs = needs,
                Startup = startups is [var startup] ? startup : null,
                LeaderCalls = [.. types.Own.SelectMany(FindLeaderCalls).Distinct()],
            };
        }
        catch (Exception e) when (e is BadImageFormatException or IOException or UnauthorizedAccessException or XmlException or PackagingException or InvalidDataException)
        {
            return new Problem($"Reading {name} failed: {e.Message}") { Where = package.Folder, Advice = "Build the package again." };
        }
    }

    private static Outcome<TestDescription[]> FindTests(string package, TypeSearch types)
    {
        var implementers = types.Implementers(typeof(ILoadTest)).ToList();
        var programs = types.Own.Where(assembly => assembly.IsProgram && assembly.References.Any(reference => reference.Name == "Orca.Hosting"));
        var tests = implementers
            .Where(found => TypeSearch.IsInstantiable(found.Assembly, found.Type))
            .Select(found => Describe(found.Assembly, found.Type))
            .Concat(programs.Select(program => new TestDescription(ProgramTest, "", program.Name, "The scenarios that the program defines.")))
            .OrderBy(test => test.Name, StringComparer.Ordinal)
            .ThenBy(test => test.TypeName, StringComparer.Ordinal)
            .ToArray();
        if (tests.Length == 0)
        {
            return new Problem($"{package} has no tests" + (implementers is [var (assembly, hidden), ..]
                ? $": {assembly.FullName(hidden)} implements ILoadTest, but is not a public, concrete, non-generic class."
                : ": none of its classes implements Orca.ILoadTest."))
            {
                Advice = "Use a test package, or make its test classes public and concrete.",
            };
        }

        var problems = tests
            .GroupBy(test => test.Name, StringComparer.Ordinal)
            .Where(group => group.Count() > 1)
            .Select(group => new Problem($"{package} has {group.Count()} tests with the name '{group.Key}': {string.Join(", ", group.Select(test => test.TypeName))}.")
            {
                Advice = "Give each a different name with [LoadTest(\"…\")].",
            })
            .Concat(tests.Where(test => string.IsNullOrWhiteSpace(test.Name)).Select(test => new Problem($"{package} has a test without a name: {test.TypeName}.")
            {
                Advice = "Write its name into [LoadTest(\"…\")].",
            }))
            .ToImmutableArray();
        return problems.IsEmpty ? tests : problems;
    }

    private static IEnumerable<string> FindLeaderCalls(AssemblyMetadata assembly) =>
        from member in assembly.Reader.MemberReferences.Select(assembly.Reader.GetMemberReference)
        let name = assembly.Reader.GetString(member.Name)
        where name is "SetUp" or "TearDown" or ResultsCall
            && member.Parent.Kind == HandleKind.TypeReference && assembly.Resolve(member.Parent)?.FullName == "Orca.LoadTest"
        select name;

    private static TestDescription Describe(AssemblyMetadata assembly, TypeDefinitionHandle handle)
    {
        var (name, description) = TestNames.FromAttribute(assembly, handle);
        name ??= TestNames.Kebab(assembly.Reader.GetString(assembly.Reader.GetTypeDefinition(handle).Name));
        return new TestDescription(name, assembly.FullName(handle), assembly.Name, description);
    }

    private static Outcome<TypeName[]> FindStartups(string package, TypeSearch types)
    {
        var startups = types.Implementers(typeof(ILoadTestStartup))
            .Where(found => TypeSearch.IsInstantiable(found.Assembly, found.Type))
            .Select(found => new TypeName(found.Assembly.Name, found.Assembly.FullName(found.Type)))
            .ToArray();
        return startups.Length > 1
            ? new Problem($"{package} has {startups.Length} classes that implement ILoadTestStartup: {string.Join(", ", startups.Select(startup => startup.FullName))}.") { Advice = "Keep one of them." }
            : startups;
    }

    private static NuGetVersion ReadContract(InstalledPackage package, TypeSearch types)
    {
        var asked = Directory.GetFiles(package.Folder, "*.nuspec").Take(1)
            .SelectMany(file => NuGetFrameworkUtility.GetNearest(new NuspecReader(file).GetDependencyGroups(), FrameworkPackages.Framework, group => group.TargetFramework)?.Packages ?? [])
            .Where(dependency => SharedAssemblies.IsOrca(dependency.Id))
            .Max(dependency => dependency.VersionRange.MinVersion);

        // If the package doesn't depend on Orca directly, take the major version from its reference to Orca's assembly.
        return asked
            ?? types.Own.SelectMany(assembly => assembly.References).Where(reference => reference.Name == SharedAssemblies.ContractName).Select(reference => new NuGetVersion(reference.Version)).Max()
            ?? new NuGetVersion(SharedAssemblies.Contract.Major, 0, 0);
    }

    private static string? PlanText(InstalledPackage package)
    {
        var plan = package.Assets.FirstOrDefault(asset => asset.Package == package.Lock.Root && asset.Asset.Path == PlanFileName);
        return plan is null ? null : File.ReadAllText(plan.File);
    }
}

/// <summary>A test inside a package.</summary>
/// <param name="Name">The name that plans use.</param>
/// <param name="TypeName">The full name of its class; empty for a program.</param>
/// <param name="Assembly">The simple name of the assembly that holds it.</param>
/// <param name="Description">What it does, or null.</param>
internal sealed record TestDescription(string Name, string TypeName, string Assembly, string? Description);

/// <summary>A test package on disk, its closure beside it, all verified against the lock.</summary>
/// <param name="Lock">What was installed.</param>
/// <param name="Folder">The folder of the root package.</param>
/// <param name="Assets">Every file to load, with where it lies.</param>
internal sealed record InstalledPackage(PackageLock Lock, string Folder, ImmutableArray<InstalledAsset> Assets)
{
    /// <summary>Gets the cache that holds it. A package's folder there is <c>{id}/{version}</c>.</summary>
    public PackageCache Cache => new(Path.Combine(Folder, "..", ".."));
}

/// <summary>A verified file on disk.</summary>
/// <param name="Package">The package that it belongs to.</param>
/// <param name="PackageHash">The hash of that package.</param>
/// <param name="Asset">What the lock says of it.</param>
/// <param name="File">Its absolute path.</param>
internal sealed record InstalledAsset(PackageVersion Package, string PackageHash, LockedAsset Asset, string File);
