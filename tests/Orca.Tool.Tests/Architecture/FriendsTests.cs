using Mono.Cecil;

namespace Orca.Tests.Architecture;

/// <summary>The internal types that each shipped assembly uses of the others, so that a new one shows in a review.</summary>
public sealed class FriendsTests
{
    [Theory]
    [InlineData("Blazor")]
    [InlineData("Dashboard")]
    [InlineData("Diagnostics")]
    [InlineData("Elasticsearch")]
    [InlineData("Hosting")]
    [InlineData("OpenTelemetry")]
    [InlineData("Tool")]
    public Task InternalTypes_OfAFriend_MatchTheSnapshot(string friend)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        var path = Path.Combine(AppContext.BaseDirectory, $"Orca.{friend}.dll");
        using var assembly = AssemblyDefinition.ReadAssembly(path, new() { AssemblyResolver = resolver });

        var used =
            from type in assembly.MainModule.GetTypeReferences()
            where type.Scope.Name.StartsWith("Orca.", StringComparison.Ordinal) && !type.IsNested && !type.Resolve().IsPublic
            select $"{type.Scope.Name}: {type.FullName}";

        return Verify(string.Join('\n', used.Order(StringComparer.Ordinal))).UseFileName($"FriendsTests.{friend}");
    }
}
