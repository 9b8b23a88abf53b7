// The load tests of the benchmarks with large bodies, refused connections, and thousands of HTTPS users.
var test = LoadTest.Create(args);
var work = test.Parameter("work", "catalog");
var refusing = test.Parameter("refusing", "");
var file = new byte[5_000_000];
Func<VirtualUser, CancellationToken, ValueTask> iteration = work switch
{
    "film" => async (user, ct) => await user.Http.GetByteArrayAsync("/film", ct),
    "upload" => UploadAsync,

    // A run ends early if its target never answers.
    "refused" => async (user, ct) => await user.Http.GetStringAsync(user.Iteration == 0 ? "/" : refusing, ct),
    "crowd" => BrowseAsync,
    _ => async (user, ct) => await user.Http.GetStringAsync("/catalog", ct),
};
Orca.Plans.LoadStage[] load = work == "crowd"
    ? [Load.RampUsers(0, 5_000).For(seconds: 20), Load.Users(5_000).For(seconds: 10)]
    : [Load.Rate(test.Parameter("rate", 1)).For(seconds: 60)];
await test.Target("http://127.0.0.1/").Scenario("load", load, iteration).RunAsync();

async ValueTask UploadAsync(VirtualUser user, CancellationToken ct)
{
    using var form = new MultipartFormDataContent { { new ByteArrayContent(file), "file", "file.bin" } };
    using var response = await user.Http.PostAsync("/order", form, ct);
}

static async ValueTask BrowseAsync(VirtualUser user, CancellationToken ct)
{
    await user.Http.GetStringAsync("/page", ct);
    await user.ThinkAsync(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(7));
}
