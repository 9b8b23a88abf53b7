#:sdk Orca.Sdk@3.0.0
#:package Microsoft.Data.SqlClient@7.1.2
#:package Microsoft.Extensions.Logging.Abstractions@11.0.0
#:property UseSystemResourceKeys=false
// For tests/long/drones/run: tells the target what the test finds in its process.
using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Data.SqlClient;
using Microsoft.Extensions.Logging;

var test = LoadTest.Create(args);
var closedPort = test.Parameter("closed-port", 0);

await test
    .Scenario("alike", Load.Rate(1).For(seconds: 1), async (user, ct) =>
    {
        await using var connection = new SqlConnection($"Server=tcp:127.0.0.1,{closedPort};User ID=load;Connect Timeout=1;ConnectRetryCount=0");
        var opening = await Task.WhenAny(connection.OpenAsync(ct));
        var found = new Dictionary<string, string?>
        {
            ["sql"] = opening.Exception?.InnerException?.GetType().Name,
            ["month"] = new CultureInfo("fr-FR").DateTimeFormat.GetMonthName(1),
            ["culture"] = CultureInfo.CurrentCulture.Name,
            ["logging"] = $"{typeof(ILogger).Assembly.GetName().Version!.Major}",
            ["setting"] = $"{AppContext.GetData("System.Resources.UseSystemResourceKeys")}",
            ["relative"] = await File.ReadAllTextAsync("data/word.txt", ct),
            ["beside"] = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "data", "word.txt"), ct),

            // Only Orca depends on this package.
            ["redis"] = typeof(StackExchange.Redis.RedisKey).Name,
        };
        await user.Http.GetStringAsync(QueryHelpers.AddQueryString("/", found), ct);
    })
    .RunAsync();
