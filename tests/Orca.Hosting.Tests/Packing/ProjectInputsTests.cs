using Orca.Hosting.Packing;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Packing;

public sealed class ProjectInputsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _program;

    public ProjectInputsTests()
    {
        _program = _folder.Write("tests/load/load.cs", """
            #:sdk Orca.Sdk@3.0.0
            #:project ../../src/Client
            #:include ../helpers/*.cs
            Run();
            """);
        _folder.Write("tests/helpers/LogIn.cs", "#:include ../deep/Token.cs");
        _folder.Write("src/Client/Client.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <ItemGroup Condition="!Exists('../staging.flag')">
                <ProjectReference Condition="'$(A)' > '1'" Include='..\Core\Core.csproj' />
                <Compile Include="../Shared/**/*.cs;../One.cs" />
                <Reference Include="Vendor"><HintPath>../../vendor/Vendor.dll</HintPath></Reference>
                <InternalsVisibleTo Include="$(AssemblyName).Tests" />
                <PackageReference Include="Library" Version="$(LibraryVersion)" />
              </ItemGroup>
            </Project>
            """);
        _folder.Write("src/Core/Core.csproj", "<Project />");
        _folder.Write("src/Directory.Build.props", """
            <Project>
              <Import Project="$([MSBuild]::GetPathOfFileAbove('Directory.Build.props', '$(MSBuildThisFileDirectory)../'))" />
              <Import Project="$(MSBuildThisFileDirectory)../eng/Common.props" />
            </Project>
            """);
        _folder.Write("eng/Common.props", """<Project><Import Project="Versions.props" /><Import Project="Common.props" /></Project>""");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("tests/load/data/users.csv")]
    [InlineData("tests/load/data/bin/.hidden")]
    [InlineData("tests/load/orca.json")]
    [InlineData("tests/load/orca.staging.json")]
    [InlineData("tests/helpers/Cart.cs")]
    [InlineData("tests/deep/Token.cs")]
    [InlineData("src/Client/Api/Orders.cs")]
    [InlineData("src/Client/Models/TestResults/Row.cs")]
    [InlineData("src/Client/Models/TestResults/rows.json")]
    [InlineData("src/Client/Models/bin/Bin.cs")]
    [InlineData("src/Client/TestResults/Row.cs")]
    [InlineData("src/Client/orca-reports/Texts.resx")]
    [InlineData("src/Client/node_modules/tool/Tool.cs")]
    [InlineData("src/Shared/.generated/Client.cs")]
    [InlineData("src/Shared/obj/Mesh.cs")]
    [InlineData("src/Core/Money.cs")]
    [InlineData("src/Shared/New/Folder.cs")]
    [InlineData("src/One.cs")]
    [InlineData("src/staging.flag")]
    [InlineData("src/Directory.Build.targets")]
    [InlineData("vendor/Vendor.dll")]
    [InlineData("eng/Versions.props")]
    [InlineData("Directory.Packages.props")]
    [InlineData("global.json")]
    public void Fingerprints_InputIsAddedChangedOrDeleted_Change(string file)
    {
        List<(string All, string BesidesCode)> seen = [Fingerprints()];
        _folder.Write(file, "one");
        seen.Add(Fingerprints());
        _folder.Write(file, "another");
        seen.Add(Fingerprints());
        File.Delete(_folder.At(file));
        seen.Add(Fingerprints());

        Assert.All(seen.Zip(seen.Skip(1)), step => Assert.NotEqual(step.First.All, step.Second.All));
        Assert.All(seen.Zip(seen.Skip(1)), step => Assert.NotEqual(step.First.BesidesCode, step.Second.BesidesCode));
    }

    [Theory]
    [InlineData("tests/load/orca-reports/run/report.json")]
    [InlineData("tests/load/other.cs")]
    [InlineData("src/Client/obj/project.assets.json")]
    [InlineData("src/Client/.git/index")]
    [InlineData("src/Client/obj/Debug/Client.AssemblyInfo.cs")]
    [InlineData("src/Client/TestResults/run/coverage.xml")]
    [InlineData("src/Client/orca-reports/run/report.json")]
    [InlineData("src/Client/node_modules/tool/index.js")]
    public void Fingerprints_OtherFileIsAdded_Stay(string file)
    {
        var before = Fingerprints();
        _folder.Write(file, "one");

        Assert.Equal(before, Fingerprints());
        Assert.True(ProjectInputs.Find(_program) is { HasUnknownFiles: false, HasFloatingVersion: false });
    }

    [Fact]
    public void Fingerprints_BuildWritesToAFolderBelowTheProject_Stay()
    {
        _folder.Write("src/Client/artifacts/obj/Client/project.assets.json", "{}");
        var before = Fingerprints();
        _folder.Write("src/Client/artifacts/obj/Client/debug/Client.AssemblyInfo.cs", "one");
        _folder.Write("src/Client/artifacts/bin/Client/debug/Client.dll", "one");

        Assert.Equal(before, Fingerprints());
    }

    [Theory]
    [InlineData("\nRunAgain();", true)]
    [InlineData("\n#:property Optimize=false", false)]
    public void FingerprintBesidesCode_ProgramIsEdited_StaysOnlyForCode(string added, bool stays)
    {
        var before = Fingerprints();
        File.AppendAllText(_program, added);

        Assert.Equal((false, stays), (before.All == Fingerprints().All, before.BesidesCode == Fingerprints().BesidesCode));
    }

    [Fact]
    public void Fingerprint_ContentsChangeWithTheSameLengthAndTime_Changes()
    {
        var (before, time) = (ProjectInputs.Find(_program), File.GetLastWriteTimeUtc(_program));
        File.WriteAllText(_program, File.ReadAllText(_program).Replace("Run", "Ran", StringComparison.Ordinal));
        File.SetLastWriteTimeUtc(_program, time);

        Assert.NotEqual(before.Fingerprint, Fingerprints().All);
    }

    [Fact]
    public void Fingerprints_VariableThatTheBuildReadsChanges_Change()
    {
        var name = $"ORCA_TEST_{Guid.NewGuid():N}";
        _folder.Write("eng/Versions.props", $"<DefineConstants>$({name})</DefineConstants>");
        var before = Fingerprints();
        Environment.SetEnvironmentVariable(name, "STAGING");

        Assert.NotEqual(before.BesidesCode, Fingerprints().BesidesCode);
    }

    [Fact]
    public void Fingerprints_TargetOfALinkChanges_Change()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege there.");
        Directory.CreateDirectory(_folder.At("tests/load/data"));
        File.CreateSymbolicLink(_folder.At("tests/load/data/users.csv"), _folder.Write("users.csv", "one"));
        Directory.CreateSymbolicLink(_folder.At("tests/load/data/itself"), _folder.At("tests/load/data"));
        var before = Fingerprints();
        _folder.Write("users.csv", "another");

        Assert.NotEqual(before.BesidesCode, Fingerprints().BesidesCode);
    }

    [Theory]
    [InlineData("tests/deep/Token.cs", "#:package Library@1.*")]
    [InlineData("tests/deep/Token.cs", "#:package Library@*")]
    [InlineData("src/Core/Core.csproj", """<PackageReference Include="Library" Version="2.0.0-*" />""")]
    [InlineData("src/Core/Core.csproj", """<PackageReference Include="Library" VersionOverride = "[1.*, 2)" />""")]
    [InlineData("eng/Versions.props", "<LibraryVersion>1.4.*</LibraryVersion>")]
    public void Find_FloatingVersion_SaysSo(string file, string text)
    {
        _folder.Write(file, text);

        Assert.True(ProjectInputs.Find(_program).HasFloatingVersion);
    }

    [Theory]
    [InlineData("""<Import Project="$(RepoRoot)eng/More.props" />""")]
    [InlineData("""<ProjectReference Include="$(Sources)/Other.csproj" />""")]
    [InlineData("""<Compile Include="$(Shared)*.cs" />""")]
    [InlineData("<DefineConstants>$([System.IO.File]::ReadAllText('flag.txt'))</DefineConstants>")]
    [InlineData("""<Exec Command="generate ../api.json" />""")]
    public void Find_PathThatOnlyMSBuildKnows_HasUnknownFiles(string text)
    {
        _folder.Write("src/Core/Core.csproj", text);

        Assert.True(ProjectInputs.Find(_program).HasUnknownFiles);
    }

    private (string All, string BesidesCode) Fingerprints()
    {
        var inputs = ProjectInputs.Find(_program);
        return (inputs.Fingerprint, inputs.FingerprintBesidesCode);
    }
}
