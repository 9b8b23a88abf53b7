namespace Orca.Compare.Tools;

/// <summary>A load tool that anyone can install, and its command line for 64 connections and a number of seconds.</summary>
internal sealed record Yardstick(string Name, Func<Uri, int, string> Line)
{
    public static Yardstick Wrk { get; } = new("wrk", (url, s) => $"wrk -t1 -c64 -d{s}s {url}");

    public static IReadOnlyList<Yardstick> All { get; } =
    [
        Wrk,
        new("h2load", (url, s) => $"h2load --h1 -t1 -c64 -D {s} {url}"),
        new("k6", (url, s) => $"k6 run --no-usage-report --quiet --vus 64 --duration {s}s - <<< 'import http from \"k6/http\"; export default () => http.get(\"{url}\")'"),
    ];

    public static Yardstick K6 => All.Single(tool => tool.Name == "k6");

    /// <summary>Gets whether the tool is installed.</summary>
    public bool IsThere => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, Name)));
}
