using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Orca.Compare.Tools;

/// <summary>Runs the target of the requests: nginx on the target's processor, with a response of 13 bytes.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private readonly Process _process;
    private readonly string _folder;
    private readonly HttpClient _client = new();
    private long _ownRequests;

    private Nginx(Process process, string folder, Uri url) => (_process, _folder, Url) = (process, folder, url);

    public Uri Url { get; }

    public required Uri TlsUrl { get; init; }

    /// <summary>Gets the same address with the name that the certificate has.</summary>
    public string NamedTlsUrl => $"https://localhost:{TlsUrl.Port}/";

    /// <summary>Gets the folder of the files that it serves, which also has what the peers need for the rows on real work.</summary>
    public string Folder => _folder;

    /// <summary>Gets the ID of the worker process, which handles the requests.</summary>
    public int Worker => int.Parse(File.ReadAllText($"/proc/{_process.Id}/task/{_process.Id}/children").Split(' ')[0], CultureInfo.InvariantCulture);

    /// <summary>Starts it with a self-signed certificate, or with a chain.</summary>
    public static async Task<Nginx> StartAsync(Chain? chain = null)
    {
        var folder = Directory.CreateTempSubdirectory("orca-compare-").FullName;
        var (port, tlsPort) = (FreePort(), FreePort());
        await Command.RunAsync($"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout {folder}/key.pem -out {folder}/cert.pem", Machine.All);
        await (chain?.WriteAsync(folder) ?? Task.CompletedTask);
        await Shop.WriteAsync(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "nginx.conf"), $$"""
            daemon off;
            worker_processes 1;
            pid {{folder}}/nginx.pid;
            error_log {{folder}}/error.log;
            worker_rlimit_nofile 20000;
            events { worker_connections 16384; }
            http {
              access_log off;
              keepalive_requests 1000000000;
              keepalive_timeout 600s;
              client_body_temp_path {{folder}}; proxy_temp_path {{folder}}; fastcgi_temp_path {{folder}}; uwsgi_temp_path {{folder}}; scgi_temp_path {{folder}};
              server {
                listen 127.0.0.1:{{port}} backlog=4096;
                listen 127.0.0.1:{{tlsPort}} ssl http2 backlog=4096;
                ssl_certificate {{folder}}/cert.pem; ssl_certificate_key {{folder}}/key.pem;
                {{(chain is null ? "" : Chain.Settings)}}
                location / { default_type text/plain; return 200 "Hello, World!"; }
                {{Shop.Locations(folder)}}
                location = /status { stub_status; }
                location = /reset { reset_timedout_connection on; return 444; }
                location = /slow { limit_rate 20; return 200 "Hello, World!"; }
                location = /half-close { keepalive_timeout 0; lingering_close always; return 200 "Hello, World!"; }
              }
            }
            """);
        var info = new ProcessStartInfo("taskset", ["-c", Machine.Target, "nginx", "-c", Path.Combine(folder, "nginx.conf"), "-e", Path.Combine(folder, "error.log")])
        {
            RedirectStandardError = true,
        };
        var nginx = new Nginx(Process.Start(info)!, folder, new Uri($"http://127.0.0.1:{port}/")) { TlsUrl = new($"https://127.0.0.1:{tlsPort}/") };
        for (var tries = 0; ; tries++)
        {
            try
            {
                await nginx.CountRequestsAsync();
                return nginx;
            }
            catch (HttpRequestException) when (tries < 100)
            {
                await Task.Delay(50);
            }
        }
    }

    /// <summary>Returns how many requests nginx has counted, without those that ask for this number.</summary>
    public async Task<long> CountRequestsAsync() =>
        long.Parse((await _client.GetStringAsync(new Uri(Url, "status"))).Split('\n')[2].Trim().Split(' ')[2], CultureInfo.InvariantCulture) - ++_ownRequests;

    /// <summary>Waits for the last requests of a tool that has ended, and returns the count.</summary>
    public async Task<long> SettleAsync()
    {
        await Task.Delay(300);
        return await CountRequestsAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();

        // Don't kill the master process, because its worker would keep running.
        using (var quit = Process.Start("kill", ["-QUIT", $"{_process.Id}"]))
        {
            await quit.WaitForExitAsync();
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public static int FreePort()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
