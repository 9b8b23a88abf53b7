using Orca.Hosting.Sources;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class ProjectSearchTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Read_AFolderWithOneProject_TakesIt() =>
        Assert.Equal(new RunSource(RunSourceKind.Project, _folder.Write("Acme.csproj", "")), Read());

    [Fact]
    public void Read_AFolderWithASolution_TakesTheProjectWithAPlan()
    {
        _folder.Write("tests/Acme.Tests/Acme.Tests.csproj", "");
        _folder.Write("src/Acme/bin/Other.csproj", "");
        _folder.Write("src/Acme/bin/orca.json", "{}");
        var project = _folder.Write("src/Acme/Acme.csproj", "");
        _folder.Write("src/Acme/orca.json", "{}");

        Assert.Equal(new RunSource(RunSourceKind.Project, project), Read());
    }

    [Fact]
    public void Read_AProjectWithTheSdk_IsAProgramUnlessItHasAPlan()
    {
        var project = _folder.Write("Acme.csproj", "<Project Sdk=\"Orca.Sdk/3.0.0\" />");

        Assert.Equal(new RunSource(RunSourceKind.Program, project), Read());

        _folder.Write("orca.json", "{}");

        Assert.Equal(new RunSource(RunSourceKind.Project, project), Read());
    }

    [Fact]
    public void Read_ACSharpFile_IsAProgram()
    {
        var file = _folder.Write("load.cs", "");

        Assert.Equal(new RunSource(RunSourceKind.Program, file), Workshop.Good(RunSource.Read(file)));
    }

    [Fact]
    public void Read_AFolderWithTwoTestPackages_NamesBoth()
    {
        foreach (var name in (string[])["a", "b"])
        {
            _folder.Write($"{name}/{name}.csproj", "");
            _folder.Write($"{name}/orca.json", "{}");
        }

        var problem = Workshop.OnlyProblem(RunSource.Read(_folder.Path));

        Assert.Contains($"Found 2 test package projects in {_folder.Path}: {Path.Combine("a", "a.csproj")}, {Path.Combine("b", "b.csproj")}.", problem.What);
    }

    [Fact]
    public void Find_AFolderThatCannotBeListed_HasNoProject()
    {
        var problem = Workshop.OnlyProblem(ProjectSearch.Find(Path.Combine(_folder.Path, "gone")));

        Assert.StartsWith("No test package project found in ", problem.What);
    }

    [Theory]
    [InlineData("Acme.Shop.LoadTests", "Acme.Shop.LoadTests", null)]
    [InlineData("Acme.Shop.LoadTests@1.4.*", "Acme.Shop.LoadTests", "1.4.*")]
    [InlineData("Acme@[1.0,2.0)", "Acme", "[1.0,2.0)")]
    public void Read_APackage_TellsIdAndVersion(string text, string id, string? version) =>
        Assert.Equal(new RunSource(RunSourceKind.Package, id, version), Workshop.Good(RunSource.Read(text)));

    [Fact]
    public void Read_AFolderNamedAsAPackageIs_IsThePackageUnlessWrittenAsAPath()
    {
        var name = Path.GetFileName(Directory.CreateTempSubdirectory("Acme.Shop.").FullName);
        var path = Path.Combine(Path.GetTempPath(), name);
        try
        {
            Assert.Equal(new RunSource(RunSourceKind.Package, name), Workshop.Good(RunSource.Read(name)));
            Assert.StartsWith("No test package project found in ", Workshop.OnlyProblem(RunSource.Read(path)).What);
        }
        finally
        {
            Directory.Delete(path);
        }
    }

    private RunSource Read() => Workshop.Good(RunSource.Read(_folder.Path));
}
