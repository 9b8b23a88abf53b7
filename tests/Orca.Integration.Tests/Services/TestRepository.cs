using System.Security.Cryptography;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;

namespace Orca.Tests.Services;

/// <summary>A git repository in a subfolder of a temporary one.</summary>
internal sealed class TestRepository(TempFolder folder, string name)
{
    private static readonly string[] Settings =
        ["user.name=Test", "user.email=test@example.test", "commit.gpgSign=false", "protocol.file.allow=always", "maintenance.auto=false"];

    public string Root { get; } = Directory.CreateDirectory(folder.At(name)).FullName;

    public string Write(string file, string text) => folder.Write($"{name}/{file}", text);

    public async Task<string> GitAsync(params string[] arguments)
    {
        string[] command = [Installed.Program("git"), .. Settings.SelectMany(setting => new[] { "-c", setting }), .. arguments];
        var run = await OrcaProcess.RunCommandAsync(command, Root);
        Assert.True(run.ExitCode == 0, $"{run}");
        return run.Output.Trim();
    }

    /// <summary>Writes a file, commits all files, and returns the commit's ID.</summary>
    public async Task<string> CommitAsync(string file, string text)
    {
        Write(file, text);
        await GitAsync("init", "--initial-branch", "main");
        await GitAsync("add", "--all");
        await GitAsync("commit", "--message", $"Write {file}");
        return await GitAsync("rev-parse", "HEAD");
    }

    /// <summary>Lists all files with their hashes, also git's own, but not those of builds.</summary>
    public string[] Snapshot() =>
    [
        .. Directory.GetFiles(Root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(file => !file.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj"))
            .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
