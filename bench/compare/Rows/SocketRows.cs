using System.Net.Http.Json;
using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>Contains the row on WebSockets. The target is Node's ws, which counts the messages and the open connections.</summary>
internal static class SocketRows
{
    private const int Few = 100;
    private const int Many = 5_000;

    public static async Task<IReadOnlyList<Figure>> WebSocketAsync(RowSettings settings)
    {
        var (orca, port) = (await settings.InstallAsync(), Nginx.FreePort());
        File.Copy(Path.Combine(AppContext.BaseDirectory, "../../../../../tests/long/streams/ws.cjs"), $"{orca.Folder}/ws.cjs", overwrite: true);
        await Command.RunAsync($"npm install --prefix {orca.Folder} --ignore-scripts --no-audit --no-fund ws@8", Machine.All);
        using var server = new Observed($"node ws.cjs {port}", Machine.Target, orca.Folder);
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}/") };
        var thinking = await orca.BuildAsync("thinking");
        var length = TimeSpan.FromSeconds(settings.Seconds);
        Subject[] ofK6 =
            [("k6", () => EchoAsync(K6(64, "socket.send('hello')"))), ("k6 idle", () => IdleAsync(users => K6(users, "null")))];
        var rounds = await Rounds.RunAsync(settings.Rounds,
        [
            ("orca", () => EchoAsync(Orca(64, "echo"))),
            ("counted", () => EchoAsync(Orca(64, "counted"))),
            ("uncounted", () => EchoAsync(Orca(64, "uncounted"))),
            ("orca idle", () => IdleAsync(users => Orca(users, "listen"))),
            .. Yardstick.All.Single(tool => tool.Name == "k6").IsThere ? ofK6 : [],
        ]);
        return
        [
            Beside("websocket.echo", "orca", "k6", "µs/echo", "ratio ≤ 0.33"),
            Beside("websocket.idle", "orca idle", "k6 idle", "kB/connection", "ratio ≤ 0.5"),
            Beside("websocket.counting", "counted", "uncounted", "µs/echo", "ratio ≤ 1.1"),
        ];

        Figure Beside(string name, string own, string other, string unit, string goal) =>
            new(name, rounds.Median(own, r => r["cost"]), unit, other, rounds.Has(other) ? rounds.Ratio(own, other, r => r["cost"]) : null)
            {
                Goal = goal,
            };

        string Orca(int users, string work) =>
            $"{(work == "listen" ? thinking : orca.Program)} --target {http.BaseAddress} --quiet --seconds 600 "
            + $"--users {users} --work {work}";

        string K6(int users, string answer) => $"""
            k6 run --no-usage-report --quiet --vus {users} --duration 600s - <<< "import ws from 'k6/ws'; \
            export default () => ws.connect('ws://127.0.0.1:{port}/echo', null, \
              socket => ['open', 'message'].forEach(on => socket.on(on, () => {answer})))"
            """;

        async Task<Reading> EchoAsync(string line)
        {
            using var awake = Machine.KeepAwake();
            using var generator = await StartAsync(line, 64);
            await Task.Delay(length);
            var (before, cpu) = (await CountAsync("received"), generator.Cpu);
            await Task.Delay(length);
            var echoes = await CountAsync("received") - before;
            return new() { ["cost"] = (generator.Cpu - cpu) * 1e6 / echoes, ["rate"] = echoes / length.TotalSeconds };
        }

        // The difference leaves out what a tool needs without any connection.
        async Task<Reading> IdleAsync(Func<int, string> line)
        {
            var reading = new Reading();
            foreach (var users in (int[])[Few, Many])
            {
                using var generator = await StartAsync(line(users), users);
                await Task.Delay(length);
                reading[$"MB {users}"] = generator.Megabytes;
            }

            reading["cost"] = (reading[$"MB {Many}"] - reading[$"MB {Few}"]) * 1e3 / (Many - Few);
            return reading;
        }

        async Task<Observed> StartAsync(string line, int users)
        {
            await WaitForAsync(0, null);
            var generator = new Observed(line, folder: orca.Folder);
            await WaitForAsync(users, generator.WaitForEndAsync());
            return generator;
        }

        async Task WaitForAsync(int open, Task<string>? output)
        {
            while (await CountAsync("open") != open)
            {
                if ((output ?? server.WaitForEndAsync()) is { IsCompleted: true } ended)
                {
                    throw new InvalidOperationException($"The program has ended: {await ended}");
                }

                await Task.Delay(100);
            }
        }

        async Task<long> CountAsync(string what)
        {
            try
            {
                return (await http.GetFromJsonAsync<Dictionary<string, long>>("/"))![what];
            }
            catch (HttpRequestException) when (what == "open")
            {
                // The server is still starting.
                return -1;
            }
        }
    }
}
