using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orca.TestKit.Servers;

/// <summary>A Redis-compatible server in a separate process on a loopback port. Tests can freeze, kill, and restart it.</summary>
internal sealed class RedisServer : IAsyncDisposable
{
    private const string Configuration = "server.conf";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ProcessStartInfo _start;
    private readonly TempFolder _folder;
    private Process? _process;

    private RedisServer(ProcessStartInfo start, TempFolder folder, int port) => (_start, _folder, Port) = (start, folder, port);

    public int Port { get; }

    public string Endpoint => $"127.0.0.1:{Port}";

    /// <summary>Gets the address for <c>--redis</c>. A command connects only once, and on a full machine that takes it seconds.</summary>
    public string PatientAddress => $"{Endpoint},connectTimeout=60000,asyncTimeout=60000";

    public int ProcessId => _process!.Id;

    /// <summary>Starts redis-server. If it isn't installed, the test is skipped.</summary>
    public static Task<RedisServer> StartAsync(params string[] arguments) => StartProgramAsync(Installed.RedisServer(), arguments);

    /// <summary>Starts redis-server or valkey-server.</summary>
    public static Task<RedisServer> StartProgramAsync(string program, params string[] arguments) =>
        StartAsync(program, [], port => ["--port", $"{port}", "--bind", "127.0.0.1", "--save", "", "--appendonly", "no", .. arguments]);

    /// <summary>Starts such a program as a Sentinel that monitors a primary as <c>main</c>, with more lines for its configuration.</summary>
    public static Task<RedisServer> StartSentinelAsync(string program, RedisServer primary, string more = "") =>
        StartAsync(program, [Configuration, "--sentinel"], port => ["--port", $"{port}", "--bind", "127.0.0.1"], $"sentinel monitor main 127.0.0.1 {primary.Port} 1\n{more}\n");

    /// <summary>Starts Garnet from the tool manifest. If it isn't restored, the test is skipped.</summary>
    /// <param name="clock">The server's wall clock, if it should jump. redis-server itself doesn't start with such a clock.</param>
    public static Task<RedisServer> StartGarnetAsync(WallClock? clock = null) =>
        StartAsync("env", [.. (clock?.Variables ?? []).Select(variable => $"{variable.Key}={variable.Value}"), "dotnet", "exec", Installed.Garnet()], port => ["--port", $"{port}", "--bind", "127.0.0.1", "--lua", "--lua-transaction-mode", "-m", "64m", "-i", "1m", "--page", "1m"]);

    /// <summary>Kills the server, like a crash.</summary>
    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _process = null;
    }

    /// <summary>Starts the server again, without data.</summary>
    public async Task RestartAsync()
    {
        _process = Process.Start(_start)!;
        _process.OutputDataReceived += static (_, _) => { };
        _process.ErrorDataReceived += static (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        var began = Stopwatch.GetTimestamp();
        while (!await AnswersAsync())
        {
            if (_process.HasExited || Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new InvalidOperationException($"{_start.FileName} {string.Join(' ', _start.ArgumentList)} does not answer.");
            }

            await Task.Delay(20);
        }
    }

    /// <summary>Suspends the process. Its connections stay open.</summary>
    public void Freeze() => Signals.Send(ProcessId, Signals.Stop);

    public void Thaw() => Signals.Send(ProcessId, Signals.Continue);

    /// <summary>Sends a command over a new connection and returns the text, or else the first line, of the reply.</summary>
    public async Task<string> CommandAsync(params string[] words)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port);
        await using var stream = client.GetStream();
        var request = new StringBuilder().Append(CultureInfo.InvariantCulture, $"*{words.Length}\r\n");
        foreach (var word in words)
        {
            request.Append(CultureInfo.InvariantCulture, $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n");
        }

        await stream.WriteAsync(Encoding.UTF8.GetBytes(request.ToString()));
        using var reader = new StreamReader(stream);
        var line = await reader.ReadLineAsync() ?? "";
        if (line is not ['$', not '-', ..])
        {
            return line;
        }

        var text = new char[int.Parse(line[1..], CultureInfo.InvariantCulture)];
        await reader.ReadBlockAsync(text);
        return new(text);
    }

    /// <summary>Repeats a command until its reply contains a text.</summary>
    public async Task AwaitAsync(string command, string text)
    {
        var began = Stopwatch.GetTimestamp();
        while (await CommandAsync(command.Split(' ')) is var reply && !reply.Contains(text, StringComparison.Ordinal))
        {
            Xunit.Assert.True(Stopwatch.GetElapsedTime(began) < Patience, $"The reply to {command} lacks '{text}': {reply}");
            await Task.Delay(100);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            if (!_process.HasExited)
            {
                Thaw();
            }

            await KillAsync();
        }

        _folder.Dispose();
    }

    private static async Task<RedisServer> StartAsync(string program, string[] before, Func<int, string[]> arguments, string configuration = "")
    {
        var (port, folder) = (Ports.Free(), new TempFolder());
        folder.Write(Configuration, configuration);
        var server = new RedisServer(
            new ProcessStartInfo(program, [.. before, .. arguments(port)])
            {
                WorkingDirectory = folder.Path,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment = { ["DOTNET_gcServer"] = "0" },
            },
            folder,
            port);
        try
        {
            await server.RestartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            return await CommandAsync("PING") is "+PONG" or "-NOAUTH Authentication required.";
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return false;
        }
    }
}
