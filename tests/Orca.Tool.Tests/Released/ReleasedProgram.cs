using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>Runs a program that Orca 2.8 built, with today's libraries.</summary>
internal static class ReleasedProgram
{
    /// <summary>Starts a site, and runs the program of a package against it on two drones. The run must pass.</summary>
    public static async Task PassAsync(
        string package, Action<WebApplication> map, Action<IServiceCollection>? addServices = null, params string[] options)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        addServices?.Invoke(builder.Services);
        await using var target = builder.Build();
        map(target);
        await target.StartAsync(TestContext.Current.CancellationToken);

        using var folder = new TempFolder();
        ZipFile.ExtractToDirectory(ReleasedRecord.PathOf(package), folder.At("program"));
        var program = Directory.GetFiles(folder.At("program", "lib", "net10.0"), "*.dll").Single();
        foreach (var library in Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll"))
        {
            File.Copy(library, folder.At("program", "lib", "net10.0", Path.GetFileName(library)));
        }

        // A built program reads its environments from the current folder.
        foreach (var plan in Directory.EnumerateFiles(Path.GetDirectoryName(ReleasedRecord.PathOf(package))!, "orca.*.json"))
        {
            File.Copy(plan, folder.At(Path.GetFileName(plan)));
        }

        // These libraries take Microsoft.Extensions from the framework of ASP.NET Core.
        var settings = Path.ChangeExtension(typeof(ReleasedProgram).Assembly.Location, ".runtimeconfig.json");
        File.Copy(settings, Path.ChangeExtension(program, ".runtimeconfig.json"), overwrite: true);

        var ended = await OrcaProcess.RunProgramAsync(
            program, folder.Path, ["--target", target.Urls.Single(), "--drones", "2", .. options]);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
    }
}
