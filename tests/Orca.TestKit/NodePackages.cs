using System.Diagnostics;
using Xunit;

namespace Orca.TestKit;

/// <summary>Installs npm packages in a folder, and runs scripts that use them.</summary>
public static class NodePackages
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Installs packages. If npm fails, the test is skipped.</summary>
    public static async Task InstallAsync(TempFolder folder, params string[] packages)
    {
        var (code, output) = await RunAsync("npm", folder, ["install", "--no-audit", "--no-fund", "--no-package-lock", "--silent", .. packages]);
        if (code != 0)
        {
            Prerequisite.Missing($"npm could not install {string.Join(' ', packages)}: {output}");
        }
    }

    /// <summary>Runs a script in the folder and returns its output.</summary>
    public static async Task<string> RunAsync(TempFolder folder, string script, params string[] arguments)
    {
        var (code, output) = await RunAsync("node", folder, [folder.Write("script.js", script), .. arguments]);
        Assert.True(code == 0, output);
        return output;
    }

    private static async Task<(int Code, string Output)> RunAsync(string program, TempFolder folder, params string[] arguments)
    {
        Process process;
        try
        {
            process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = folder.Path, RedirectStandardOutput = true, RedirectStandardError = true })!;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            Prerequisite.Missing($"{program} could not start: {e.Message}");
            throw;
        }

        using (process)
        {
            using var limit = new CancellationTokenSource(Patience);
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
            try
            {
                await process.WaitForExitAsync(limit.Token);
                return (process.ExitCode, await output + await errors);
            }
            catch (OperationCanceledException)
            {
                process.Kill(entireProcessTree: true);
                return (-1, $"{program} had not finished after {Patience}.");
            }
        }
    }
}
