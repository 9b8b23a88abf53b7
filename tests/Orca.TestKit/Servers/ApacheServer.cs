using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Xunit;

namespace Orca.TestKit.Servers;

/// <summary>Debian's Apache on loopback, with a file behind each log-in: /basic, /digest, /ntlm, and /negotiate.</summary>
/// <remarks>It knows the accounts user0 to user3, whose passwords <see cref="PasswordOf"/> returns.</remarks>
internal sealed class ApacheServer : IAsyncDisposable
{
    private const string Modules = "/usr/lib/apache2/modules";
    private const string Format = "%{remote}p %m %U %>s %u";

    private readonly TempFolder _folder = new();
    private readonly Process _process;

    private ApacheServer(string program, KerberosServer? kerberos, bool hasTls)
    {
        var users = Enumerable.Range(0, 4).Select(number => (Name: $"user{number}", Password: PasswordOf(number))).ToList();
        Array.ForEach(["basic", "digest", "ntlm", "negotiate"], scheme => _folder.Write($"www/{scheme}", "ok"));
#pragma warning disable CA5350, CA5351 // The formats of Apache's files.
        var basic = users.Select(user =>
            $"{user.Name}:{{SHA}}{Convert.ToBase64String(SHA1.HashData(Encoding.UTF8.GetBytes(user.Password)))}\n");
        var digest = users.Select(user =>
            $"{user.Name}:shop:{Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes($"{user.Name}:shop:{user.Password}")))}\n");
#pragma warning restore CA5350, CA5351
        string[] modules =
            ["mpm_prefork", "authn_core", "authn_file", "authz_core", "authz_user", "auth_basic", "auth_digest", "auth_gssapi", "alias"];
        _folder.Write("apache.conf", $"""
            {string.Join('\n', modules.Select(module => $"LoadModule {module}_module {Modules}/mod_{module}.so"))}
            {(Environment.IsPrivilegedProcess ? "User #65534\nGroup #65534" : "")}
            ServerName localhost
            Listen 127.0.0.1:{Port}
            {(hasTls ? ConfigureTls() : "")}
            DefaultRuntimeDir .
            PidFile apache.pid
            ErrorLog error.log
            CustomLog access.log "{Format}"
            DocumentRoot www
            KeepAliveTimeout 120
            StartServers 10
            MaxSpareServers 20
            Redirect /again /ntlm
            <Location /basic>
              AuthType Basic
              AuthName shop
              AuthUserFile {_folder.Write("basic", string.Concat(basic))}
              Require valid-user
            </Location>
            <Location /digest>
              AuthType Digest
              AuthName shop
              AuthUserFile {_folder.Write("digest", string.Concat(digest))}
              Require valid-user
            </Location>
            <LocationMatch ^/(ntlm|negotiate|again)>
              AuthType GSSAPI
              AuthName shop
              GssapiAllowedMech {(kerberos is null ? "ntlmssp" : "krb5")}
              GssapiConnectionBound On
              Require valid-user
            </LocationMatch>
            """);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(_folder.Path, File.GetUnixFileMode(_folder.Path) | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);
        }

        // When it ends, Apache signals its whole process group.
        _process = Process.Start(new ProcessStartInfo("setsid", [program, "-d", _folder.Path, "-f", "apache.conf", "-DFOREGROUND"])
        {
            Environment =
            {
                ["NTLM_USER_FILE"] = _folder.Write("ntlm", string.Concat(users.Select(user => $"CORP:{user.Name}:{user.Password}\n"))),
                ["KRB5_CONFIG"] = kerberos?.Configuration ?? _folder.Write("krb5.conf", KerberosServer.WithoutLookups),
                ["KRB5_KTNAME"] = kerberos?.Keytab ?? _folder.At("none"),
                ["KRB5RCACHETYPE"] = "none",
            },
        })!;
    }

    public int Port { get; } = Ports.Free();

    public static string PasswordOf(int user) => $"S3cret-pass{user}";

    /// <summary>Starts a server whose Negotiate takes only Kerberos if there is a server for that, and else only NTLM.</summary>
    public static async Task<ApacheServer> StartAsync(KerberosServer? kerberos = null, bool hasTls = false)
    {
        var program = Installed.FileOf("apache2-bin", "/usr/sbin/apache2");
        Installed.FileOf("libapache2-mod-auth-gssapi", $"{Modules}/mod_auth_gssapi.so");
        Installed.FileOf("gss-ntlmssp", "/etc/gss/mech.d/mech.ntlmssp.conf");
        var server = new ApacheServer(program, kerberos, hasTls);
        while (true)
        {
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(IPAddress.Loopback, server.Port);
                return server;
            }
            catch (SocketException) when (!server._process.HasExited)
            {
                await Task.Delay(20, TestContext.Current.CancellationToken);
            }
        }
    }

    /// <summary>Stops the server when its requests have ended, and returns its log.</summary>
    public async Task<Line[]> StopAsync()
    {
        const int GracefulStop = 28; // SIGWINCH
        await Signals.EndAsync(_process, GracefulStop, TestContext.Current.CancellationToken);
        var lines = (await File.ReadAllLinesAsync(_folder.At("access.log"))).Select(line => line.Split(' '));
        return [.. lines.Where(line => line[1] != "OPTIONS")
            .Select(line => new Line(line[0], line[2], line[3], line[4].Replace(@"\\", @"\")))];
    }

    public async ValueTask DisposeAsync()
    {
        await Signals.EndAsync(_process, Signals.Terminate, CancellationToken.None);
        _process.Dispose();
        _folder.Dispose();
    }

    private string ConfigureTls()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate =
            new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        return $"""
            LoadModule ssl_module {Modules}/mod_ssl.so
            SSLEngine on
            SSLCertificateFile {_folder.Write("server.pem", certificate.ExportCertificatePem())}
            SSLCertificateKeyFile {_folder.Write("server.key", key.ExportPkcs8PrivateKeyPem())}
            """;
    }

    /// <summary>A request in the log. The client's port tells its connection.</summary>
    public sealed record Line(string Connection, string Path, string Status, string Account);
}
