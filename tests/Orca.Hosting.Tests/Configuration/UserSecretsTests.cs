using Microsoft.Extensions.Configuration.UserSecrets;
using Orca.Hosting;
using Orca.Hosting.Configuration;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Configuration;

public sealed class UserSecretsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _id = $"orca-test-{Guid.NewGuid()}";
    private readonly StringWriter _warnings = new();

    private string SecretsFile => PathHelper.GetSecretsPathFromSecretsId(_id);

    public void Dispose()
    {
        Directory.Delete(Path.GetDirectoryName(SecretsFile)!, recursive: true);
        _folder.Dispose();
        _warnings.Dispose();
    }

    [Theory]
    [InlineData("Shop.csproj")]
    [InlineData("Directory.Build.props")]
    public void OfProject_WithAnId_AddsOnlyOrcasSecretsThatTheEnvironmentLacks(string fileWithId)
    {
        var options = new OrcaOptions { Secrets = { ["PASSWORD"] = "of the environment" } };

        UserSecrets.AddTo(options, Read(fileWithId, """{ "Orca:Secrets:key": "a", "Orca:Secrets:password": "b", "Database": "c" }"""));

        Assert.Equal(["a", "of the environment"], options.Secrets.Values.Order());
        Assert.Equal("a", options.Secrets["KEY"]);
    }

    [Fact]
    public void OfProject_DamagedFile_WarnsWithoutItsText()
    {
        Assert.Empty(Read("Shop.csproj", """{ "Orca:Secrets:key": S3cret }"""));

        Assert.Contains(SecretsFile, $"{_warnings}");
        Assert.DoesNotContain("S3cret", $"{_warnings}");
    }

    private Dictionary<string, string> Read(string fileWithId, string json)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(SecretsFile)!);
        File.WriteAllText(SecretsFile, json);
        _folder.Write(fileWithId, $"<Project><PropertyGroup><UserSecretsId>{_id}</UserSecretsId></PropertyGroup></Project>");
        return UserSecrets.OfProject(_folder.At("Shop.csproj"), _warnings);
    }
}
