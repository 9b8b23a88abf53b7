using System.Diagnostics;
using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.TestKit;

namespace Orca.Tests.Tool.Services;

/// <summary>A web service that is compiled without MSBuild. It starts a child, and records both process IDs in a file.</summary>
internal static class SampleService
{
    private const string Source = """
        using System;
        using System.Diagnostics;
        using System.IO;
        using System.Net;
        using System.Net.Sockets;
        using System.Threading;
        using Microsoft.AspNetCore.Builder;
        using Microsoft.AspNetCore.Http;
        using Microsoft.Extensions.Logging;

        var mode = Environment.GetEnvironmentVariable("MODE");
        if (args is ["child"]) Thread.Sleep(TimeSpan.FromMinutes(10));
        if (args is ["child"]) return;
        var child = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [typeof(Program).Assembly.Location, "child"])
        {
            Environment = { ["DOTNET_EnableDiagnostics"] = "0" },
        })!;
        File.AppendAllLines("../processes", [$"{Environment.ProcessId}", $"{child.Id}"]);
        Console.WriteLine("A private line of the log");
        if (mode == "fail") { Console.Error.WriteLine("No database at Host=db;Password=hunter2"); Environment.Exit(3); }
        if (mode == "deaf") Thread.Sleep(TimeSpan.FromMinutes(10));

        // Other programs ask for a free port while a service starts. Only Linux doesn't hand them out in turn.
        for (var asked = 0; mode == "crowded" && OperatingSystem.IsLinux() && asked < 50_000; asked++)
        {
            using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            other.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            var taken = $"http://localhost:{((IPEndPoint)other.LocalEndPoint!).Port}";
            if (taken == Environment.GetEnvironmentVariable("ASPNETCORE_URLS")) throw new IOException($"Another program got {taken}.");
        }

        var builder = WebApplication.CreateSlimBuilder(args);
        if (mode == "own-silent") builder.Logging.ClearProviders();
        var app = builder.Build();
        var (checks, token) = (0, Guid.NewGuid().ToString());
        if (mode == "redirect") app.Run(async context => context.Response.Redirect($"https://{context.Request.Host.Host}:1/"));
        var busy = mode == "warming" ? 5 : 0;
        app.Use((context, next) => busy-- > 0 ? Results.StatusCode(503).ExecuteAsync(context) : next(context));
        app.MapGet("/", () => File.AppendAllLines("requests", ["/"]));
        app.MapGet("/note/{text}", (string text) => File.AppendAllLines("requests", [text]));
        app.MapGet("/health", () => Results.StatusCode(++checks > 3 ? 200 : 503));
        app.MapGet("/exit", () => { if (!File.Exists("sturdy")) Environment.Exit(7); });
        app.MapGet("/token", () => token);
        app.MapGet("/token/{given}", (string given) => Results.StatusCode(given == token ? 200 : 401));
        app.MapGet("/variable/{name}", (string name) => File.AppendAllLines("requests", [$"{Environment.GetEnvironmentVariable(name)}"]));
        if (File.Exists("added")) app.MapGet("/added", () => Results.StatusCode(int.Parse(File.ReadAllText("added"))));
        app.Run(mode?.StartsWith("own") == true ? "http://127.0.0.1:0" : null);
        """;

    private const string Settings = """{"runtimeOptions":{"framework":{"name":"Microsoft.AspNetCore.App","version":"10.0.0"}}}""";

    private static readonly Lazy<byte[]> Image = new(Compile);

    /// <summary>Writes <c>Shop.dll</c> into a subfolder.</summary>
    public static void Create(TempFolder folder, string subfolder)
    {
        folder.Write($"{subfolder}/Shop.runtimeconfig.json", Settings);
        File.WriteAllBytes(folder.At(subfolder, "Shop.dll"), Image.Value);
    }

    /// <summary>Waits until all processes that a file lists have ended.</summary>
    public static async Task AssertEndedAsync(string list)
    {
        var ids = await File.ReadAllLinesAsync(list, TestContext.Current.CancellationToken);
        Assert.NotEmpty(ids);
        await WaitUntilAsync(() => !ids.Any(IsRunning));
    }

    public static async Task WaitUntilAsync(Func<bool> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!condition())
        {
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(3), "The condition was never met.");
            await Task.Delay(50, TestContext.Current.CancellationToken);
        }
    }

    private static bool IsRunning(string id)
    {
        try
        {
            // A container may have nothing that reaps orphans.
            using var process = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
            return OperatingSystem.IsLinux() ? !File.ReadAllText($"/proc/{id}/stat").Contains(") Z ") : !process.HasExited;
        }
        catch (Exception e) when (e is ArgumentException or IOException)
        {
            return false;
        }
    }

    private static byte[] Compile()
    {
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Path.GetFileName(file).Split('.') is ["System", ..] or ["Microsoft", "AspNetCore" or "Extensions", ..])
            .Select(file => MetadataReference.CreateFromFile(file));
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create("Shop", [CSharpSyntaxTree.ParseText(Source)], references).Emit(image);
        Assert.DoesNotContain(result.Diagnostics, found => found.Severity == DiagnosticSeverity.Error);
        return image.ToArray();
    }
}
