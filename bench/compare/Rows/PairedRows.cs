using Orca.Compare.Tools;

namespace Orca.Compare.Rows;

/// <summary>The rows in which two programs take turns, which shows differences of a few percent.</summary>
internal static class PairedRows
{
    public const int FromSecond = 3, ToSecond = 9;
    public const double MostRatio = 1.1;
    private const double MostRatioOfToken = 1.05;

    public static async Task<IReadOnlyList<Figure>> ChangeAsync(RowSettings settings)
    {
        if (await settings.InstallBeforeAsync() is not { } before)
        {
            return [];
        }

        var orca = await settings.InstallAsync();
        await using var target = await Nginx.StartAsync();
        List<Figure> figures = [];
        foreach (var work in settings.Works)
        {
            var (own, other) = (await LineAsync(orca, work, target), await LineAsync(before, work, target));
            figures.Add(await CompareAsync(settings, target, $"change.{work}", own, ("before", other)) with { MostRatio = MostRatio });
        }

        return figures;
    }

    public static async Task<IReadOnlyList<Figure>> ChunksAsync(RowSettings settings)
    {
        var orca = await settings.InstallAsync();
        await using var target = await Nginx.StartAsync();
        var (chunks, length) = (await LineAsync(orca, "chunks", target), await LineAsync(orca, "length", target));
        return [await CompareAsync(settings, target, "chunks", chunks, ("with a length", length)) with { MostRatio = MostRatio }];
    }

    public static async Task<IReadOnlyList<Figure>> TokenAsync(RowSettings settings)
    {
        var orca = await settings.InstallAsync();
        await using var target = await Nginx.StartAsync();
        var get = await LineAsync(orca, "get", target);
        var token = $"{get} --auth oauth2 --token-url {target.Url}token --client load:secret";

        // A line is split at its spaces, so the header has none. It is as long as the other.
        var header = $"{get} --set http.headers.Authorization=Bearer_{Shop.Token}";
        return [await CompareAsync(settings, target, "token", token, ("a fixed header", header)) with { MostRatio = MostRatioOfToken }];
    }

    public static async Task<IReadOnlyList<Figure>> GrpcClientAsync(RowSettings settings)
    {
        var orca = await settings.InstallAsync();
        await using var target = await Nginx.StartAsync();
        var bare = $"{await orca.BuildAsync("grpc")} bare {target.TlsUrl}";
        return [await CompareAsync(settings, target, "grpc-client", await LineAsync(orca, "grpc", target), ("bare", bare))];
    }

    private static async Task<string> LineAsync(Installation orca, string work, Nginx target) => work switch
    {
        "visit" => $"{await orca.BuildAsync(work)} --for 10m --target {target.Url}",
        "grpc" => $"{await orca.BuildAsync(work)} --for 10m --target {target.TlsUrl} --set http.trust=any",
        "http2" => $"{orca.Program} --for 10m --target {target.TlsUrl} --set http.trust=any --set http.version=2",
        "get" or "step" or "gzip" or "chunks" or "length" => $"{orca.Program} --for 10m --target {target.Url} --work {work}",
        _ => throw new ArgumentException($"There is no work '{work}'. {Comparison.Usage}"),
    };

    private static async Task<Figure> CompareAsync(
        RowSettings settings, Nginx target, string name, string own, (string Name, string Line) other)
    {
        var isOwnFirst = false;
        var rounds = await Rounds.RunAsync(settings.Rounds, (name, MeasureAsync));
        return new(name, rounds.Median(name, r => r["own"]), "µs/request", other.Name, rounds.Median(name, r => r["ratio"]));

        // The first one stands still while the second starts, so they change places.
        async Task<Reading> MeasureAsync()
        {
            using var awake = Machine.KeepAwake();
            isOwnFirst = !isOwnFirst;
            var (first, second) = isOwnFirst ? (own, other.Line) : (other.Line, own);
            var counted = await target.SettleAsync();
            using var running = new Observed(first, folder: target.Folder);
            await running.WaitForLoadAsync(target, counted);
            var costs = await Turns.TakeAsync(target, running, second, FromSecond, ToSecond);
            var (ofOwn, ofOther) = isOwnFirst ? costs : (costs.Started, costs.Running);
            return new() { ["own"] = ofOwn, ["ratio"] = ofOwn / ofOther };
        }
    }
}
