#:sdk Orca.Sdk@3.0.0
using System.Net.Http.Json;
using System.Text.Json;

// One step of tests/long/ladder/run. Each iteration sends one request, and a user's iterations begin two seconds apart on average.
var test = LoadTest.Create(args);
var work = test.Parameter("work", "compute");
var shape = test.Parameter("shape", "rate");
var asked = test.Parameter("asked", 10);
var seconds = test.Parameter("seconds", 7);
var file = new byte[200_000];

_ = shape switch
{
    "rate" => test.Scenario("step", Load.Rate(asked).For(seconds: seconds), WorkAsync),
    "pace" => test.Scenario("step", Load.Users(2 * asked).For(seconds: seconds), WorkAsync).Pace("step", TimeSpan.FromSeconds(2)),
    "think" => test.Scenario("step", Load.Users(2 * asked).For(seconds: seconds), async (user, ct) =>
    {
        await WorkAsync(user, ct);
        await user.ThinkAsync(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3));
    }),
    "flat-out" => test.Scenario("step", Load.Users(asked).For(seconds: seconds), WorkAsync),
    _ => throw new ArgumentException($"Unknown shape '{shape}'."),
};

await test.Threshold("http.p95 < 300ms").RunAsync();

async Task WorkAsync(VirtualUser user, CancellationToken ct)
{
    if (work == "parse")
    {
        using var items = await user.Http.GetFromJsonAsync<JsonDocument>("/items.json", ct);
        return;
    }

    using var response = work switch
    {
        "upload" => await user.Http.PostAsync("/upload", CreateForm(), ct),
        "unzip" => await user.Http.GetAsync("/zipped.json", ct),
        "slow" => await user.Http.GetAsync("/slow.json", ct),
        _ => await user.Http.GetAsync("/", ct),
    };
    response.EnsureSuccessStatusCode();
    if (work == "block")
    {
        Thread.Sleep(100);
    }

    // A fixed amount of work, which takes longer if the thread shares its CPU.
    if (work == "compute")
    {
        Thread.SpinWait(100_000);
    }
}

// With many fields, the generator has more to do than nginx, which only drops the bytes.
MultipartFormDataContent CreateForm()
{
    MultipartFormDataContent form = new() { { new ByteArrayContent(file), "file", "photo.jpg" } };
    for (var field = 0; field < 1_000; field++)
    {
        form.Add(new StringContent($"value {field}"), $"field{field}");
    }

    return form;
}
