using NuGet.Packaging;
using Orca.Hosting.Packing;
using Orca.Packages;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary><c>dotnet pack</c> with the build files of Orca.Abstractions.</summary>
public sealed class DotnetPackTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public DotnetPackTests()
    {
        Directory.CreateDirectory(_folder.At("feed"));
        _folder.Write("nuget.config", """<configuration><packageSources><clear /><add key="a" value="feed" /></packageSources></configuration>""");
        _folder.Write("Directory.Build.props", """
            <Project><PropertyGroup><RestorePackagesPath>$(MSBuildThisFileDirectory)restored</RestorePackagesPath></PropertyGroup></Project>
            """);
        _folder.Write("Load/orca.json", """{ "scenarios": { "a": { "load": [ { "users": 1, "for": "1s" } ] } } }""");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Pack_ProjectsPackagesAndFilesOfEachKind_HasWhatTheBuildHasOrNamesIt()
    {
        const string Copying = """
            <Project><ItemGroup>
              <None Include="$(MSBuildThisFileDirectory)key.txt" Link="keys/a.txt" CopyToOutputDirectory="Always" />
            </ItemGroup></Project>
            """;
        TestPackage.Library("Inner").WriteTo(_folder.At("feed"));
        TestPackage.Library("Inner", "2.0.0").WriteTo(_folder.At("feed"));
        TestPackage.Library("OfCore").WriteTo(_folder.At("feed"));
        TestPackage.Library("Outer").Depends("Inner", "1.0.0").File("build/Outer.targets", Copying).File("build/key.txt", "")
            .WriteTo(_folder.At("feed"));
        File.WriteAllBytes(_folder.At("Vendor.dll"), TestPackage.LibraryImage("Vendor", "1.0.0"));
        Array.ForEach(["Core/secrets.json", "Load/appsettings.json", "Load/asked.txt", "Load/refused.txt"], file =>
            _folder.Write(file, ""));
        WriteProject("Core", "<IsPackable>false</IsPackable>", """
            <PackageReference Include="OfCore" Version="1.0.0" /><None Update="secrets.json" CopyToOutputDirectory="Always" />
            """);
        _folder.Write("Core/Words.de.resx", """<root><data name="Word"><value>Tee</value></data></root>""");
        WriteProject("Client", "", """<ProjectReference Include="../Core/Core.csproj" />""");
        WriteProject("Published", "", "");

        var (text, files, dependencies) = await PackAsync("<TreatWarningsAsErrors>true</TreatWarningsAsErrors>", """
            <ProjectReference Include="../Client/Client.csproj;../Published/Published.csproj" />
            <Reference Include="Vendor" HintPath="../Vendor.dll" />
            <PackageReference Include="Outer" Version="1.0.0" /><PackageReference Include="Inner" Version="2.0.0" PrivateAssets="all" />
            <None Update="appsettings.json;*.txt" CopyToOutputDirectory="Always" />
            <None Update="asked.txt" Pack="true" PackagePath="/" /><None Update="refused.txt" Pack="false" />
            """);

        Assert.Equal(
            ["Client.dll", "Core.dll", "Load.dll", "Vendor.dll", "asked.txt", "de/Core.resources.dll", "orca.copies.txt",
                "orca.references.txt"],
            files);
        Assert.Equal(["Inner 2.0.0", "OfCore 1.0.0", "Outer 1.0.0", "Published 1.0.0"], dependencies);
        Assert.Contains("warning ORCA104: The test won't find appsettings.json, secrets.json: ", text);
        Assert.Contains("<OrcaPackCopiedFiles>true</OrcaPackCopiedFiles>", text);
    }

    [Fact]
    public async Task Pack_TargetFrameworksAndAllCopiedFiles_HasThePlanTheFilesAndTheSettings()
    {
        Array.ForEach(["Core/forms/order.json", "Load/data/users.csv", "Load/App.config"], file =>
            _folder.Write(file, "<configuration />"));
        WriteProject("Core", "", """<None Update="forms/*" CopyToOutputDirectory="Always" />""");

        var (text, files, dependencies) = await PackAsync(
            "<TargetFramework /><TargetFrameworks>net10.0</TargetFrameworks><OrcaPackCopiedFiles>true</OrcaPackCopiedFiles>",
            """<ProjectReference Include="../Core/Core.csproj" /><RuntimeHostConfigurationOption Include="Acme.IsFast" Value="true" />""");

        Assert.Equal(["Load.dll", "Load.dll.config", "Load.runtimeconfig.json", "data/users.csv", "forms/order.json"], files);
        Assert.Equal(["Core 1.0.0"], dependencies);
        Assert.DoesNotContain("warning", text);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("false", "")]
    [InlineData("true", " data/.env data/of-core.csv other.txt")]
    public async Task Pack_ItemsAndTheProperty_HasExactlyTheFilesOfTheRuleOnce(string property, string more)
    {
        const string Always = "Client.dll Core.dll Load.dll data/.asked data/.hidden/asked data/a/b/c.txt data/protein.pdb "
            + "data/settings.json data/users.csv shared.txt wanted.txt";
        const string Files = "Core/data/signing-key.pem Core/data/of-core.csv Core/shared.txt Load/data/users.csv Load/data/private.csv "
            + "Load/data/.env Load/data/.asked Load/data/.git/config Load/data/a/b/c.txt Load/data/settings.json Load/data/local.json "
            + "Load/wanted.txt Load/refused.txt Load/other.txt Load/libsecret.so Load/data/.hidden/asked Load/data/protein.pdb";
        Array.ForEach(Files.Split(' '), file => _folder.Write(file, "text"));
        WriteProject("Core", "<IsPackable>false</IsPackable>", """
            <None Update="data/*;*.txt" CopyToOutputDirectory="PreserveNewest" />
            <None Update="data/signing-key.pem" Pack="false" /><None Update="shared.txt" Pack="true" />
            """);
        WriteProject("Client", "", """<ProjectReference Include="../Core/Core.csproj" />""");

        var (_, files, _) = await PackAsync($"<OrcaPackCopiedFiles>{property}</OrcaPackCopiedFiles>", """
            <ProjectReference Include="../Client/Client.csproj" />
            <None Remove="data/*.json" /><Content Include="data/*.json;orca.json" />
            <None Update="*.txt;*.so" CopyToOutputDirectory="Always" />
            <None Update="data/private.csv;refused.txt;*.so" Pack="false" /><Content Update="data/local.json" Pack="false" />
            <None Update="data/.asked;data/.hidden/asked;wanted.txt" Pack="true" />
            """);

        Assert.Equal((Always + more).Split(' ').Order(StringComparer.Ordinal), files.Except([PackedLists.References]));
        using var package = new PackageArchiveReader(_folder.At("Load.1.0.0.nupkg"));
        Assert.Distinct(package.GetFiles());
        Assert.DoesNotContain(package.GetFiles(), file => file.StartsWith("content", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("native", "Inner|native")]
    [InlineData("all", "Inner|runtime Inner|native")]
    public async Task Pack_IndirectPackageIsExcluded_ListsThat(string assets, string expected)
    {
        TestPackage.Library("Inner").File("runtimes/linux-x64/native/libfast.so", "x").WriteTo(_folder.At("feed"));
        TestPackage.Library("Outer").Depends("Inner", "1.0.0").WriteTo(_folder.At("feed"));

        await PackAsync("", $"""
            <PackageReference Include="Outer" Version="1.0.0" />
            <PackageReference Include="Inner" Version="1.0.0" ExcludeAssets="{assets}" />
            """);

        using var package = new PackageArchiveReader(_folder.At("Load.1.0.0.nupkg"));
        using var list = new StreamReader(package.GetStream($"lib/net10.0/{PackedLists.Exclusions}"));
        Assert.Equal(expected, (await list.ReadToEndAsync(TestContext.Current.CancellationToken)).ReplaceLineEndings(" ").Trim());
    }

    private async Task<(string Text, string[] Files, string[] Dependencies)> PackAsync(string properties, string items)
    {
        var check = OrcaProcess.Program.Replace("Orca.Tool", "Orca.PlanCheck", StringComparison.Ordinal);
        var imports = Repository.PathOf("src", "Orca.Abstractions", "buildMultiTargeting", "Orca.Abstractions");
        var project = WriteProject(
            "Load",
            $"{properties}<OrcaPlanCheck>{check}</OrcaPlanCheck>",
            items,
            $"""<Import Project="{imports}.targets" />""",
            $"""<Import Project="{imports}.props" />""");

        var (exitCode, text) =
            await DotnetCommand.RunAsync(["pack", project, "--output", _folder.Path], TestContext.Current.CancellationToken);

        Assert.True(exitCode == 0, text);
        using var package = new PackageArchiveReader(_folder.At("Load.1.0.0.nupkg"));
        Assert.Contains("orca.json", package.GetFiles());
        Assert.Equal("OrcaTest", package.GetPackageTypes().Single().Name);
        var dependencies = package.GetPackageDependencies().Single().Packages.Select(used => $"{used.Id} {used.VersionRange.MinVersion}");
        var files = package.GetFiles("lib").Select(file => file["lib/net10.0/".Length..]);
        return (text, [.. files.Order(StringComparer.Ordinal)], [.. dependencies.Order(StringComparer.Ordinal)]);
    }

    private string WriteProject(string name, string properties, string items, string imports = "", string first = "") =>
        _folder.Write($"{name}/{name}.csproj", $"""
        <Project Sdk="Microsoft.NET.Sdk">{first}
          <PropertyGroup><TargetFramework>net10.0</TargetFramework>{properties}</PropertyGroup><ItemGroup>{items}</ItemGroup>{imports}
        </Project>
        """);
}
