using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

public sealed class NoticesTests
{
    [Fact]
    public void Notices_OfTheTool_NameEachAssemblyOfOthers()
    {
        var notices = File.ReadAllText(Repository.PathOf("src", "Orca.Tool", "THIRD-PARTY-NOTICES.txt"));
        var names = notices.Split([' ', ',', '\r', '\n']).Where(word => word.Length > 0 && char.IsLetter(word[0])).ToList();
        var dependencies = JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Orca.Tool.deps.json")))!;

        var assemblies = (
            from target in dependencies["targets"]!.AsObject()
            from library in target.Value!.AsObject()
            where !library.Key.StartsWith("Orca.", StringComparison.Ordinal)
            from file in library.Value!["runtime"]?.AsObject() ?? []
            select Path.GetFileNameWithoutExtension(file.Key)).ToList();

        Assert.Contains("StackExchange.Redis", assemblies);
        Assert.All(assemblies, assembly => Assert.Contains(names, name => FileSystemName.MatchesSimpleExpression(name, assembly)));
    }
}
