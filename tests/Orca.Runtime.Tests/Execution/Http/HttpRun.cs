using System.IO.Compression;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Tests.Execution.Http;

/// <summary>Runs iterations against a server. A failed assertion inside an iteration fails the test.</summary>
internal static class HttpRun
{
    public static async Task<ScenarioMeasurement> RunAsync(
        Uri target, Func<VirtualUser, CancellationToken, Task> run, HttpSettings? http = null, int iterations = 1, int users = 1,
        Action<LoadTestContext>? setUp = null, Func<VirtualUser, CancellationToken, Task>? start = null)
    {
        Exception? failed = null;
        var test = new FakeLoadTest
        {
            SetUp = (context, _) =>
            {
                setUp?.Invoke(context);
                return default;
            },
            StartUser = (user, ct) => new(start?.Invoke(user, ct) ?? Task.CompletedTask),
            Run = async (user, ct) =>
            {
                try
                {
                    await run(user, ct);
                }
                catch (Xunit.Sdk.XunitException e)
                {
                    failed = e;
                }
            },
        };
        await using var engine = RealEngine.Of(test, new Setting { Target = target, Http = http ?? new() }, new IterationsStage(iterations, users, TimeSpan.FromSeconds(60)));
        await engine.RunUntilAsync(() => engine.Measured.Finished == iterations);
        Assert.Null(failed);
        Assert.Equal(iterations, engine.Measured.Finished);
        return engine.Measured;
    }

    /// <summary>Runs one iteration that must succeed.</summary>
    public static async Task<ScenarioMeasurement> PassAsync(Uri target, Func<VirtualUser, CancellationToken, Task> run, HttpSettings? http = null)
    {
        var measured = await RunAsync(target, run, http);
        Assert.Empty(measured.Errors);
        return measured;
    }

    /// <summary>Runs one iteration that must run to its end, and fail exactly if a request does.</summary>
    public static async Task<ScenarioMeasurement> SurviveAsync(
        Uri target, Func<VirtualUser, CancellationToken, Task> run, HttpSettings? http = null)
    {
        var measured = await RunAsync(target, run, http);
        var failed = Math.Sign(measured.Requests.Sum(requests => requests.Failed));
        Assert.Equal((failed, failed), (measured.Failed, measured.Survived));
        return measured;
    }

    public static async Task<WebApplication> KestrelAsync(RequestDelegate answer, Action<ListenOptions>? listen = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, options => listen?.Invoke(options)));
        var app = builder.Build();
        app.UseWebSockets().Run(answer);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return app;
    }

    /// <summary>Compresses as gzip, zlib, raw deflate, or Brotli, by the first letter.</summary>
    public static byte[] Compress(byte[] bytes, char format)
    {
        var result = new MemoryStream();
        using (Stream stream = format switch
        {
            'g' => new GZipStream(result, CompressionMode.Compress),
            'z' => new ZLibStream(result, CompressionMode.Compress),
            'd' => new DeflateStream(result, CompressionMode.Compress),
            _ => new BrotliStream(result, CompressionMode.Compress),
        })
        {
            stream.Write(bytes);
        }

        return result.ToArray();
    }

    public static Uri Address(this WebApplication server) => new(server.Urls.Single());

    /// <summary>Returns the requests outside any step.</summary>
    public static HttpMeasurement Requests(this ScenarioMeasurement measured) => measured.Steps["(http)"].Http!;

    /// <summary>Returns errors as text, such as <c>404×2 500×1</c>.</summary>
    public static string Text(this Dictionary<string, ErrorCount> errors) =>
        string.Join(' ', errors.Select(error => $"{error.Key}×{error.Value.Count}").Order(StringComparer.Ordinal));
}
