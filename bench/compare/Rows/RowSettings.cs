using Orca.Compare.Tools;

namespace Orca.Compare.Rows;

/// <summary>How often and for how long a row runs, and with which Orca.</summary>
internal sealed class RowSettings(Options options) : IDisposable
{
    private Installation? _orca;
    private Installation? _before;

    public int Rounds { get; } = options.Number("rounds", 5);

    public int Seconds { get; } = options.Number("seconds", 3);

    public int LightSeconds { get; } = options.Number("seconds", 30);

    public int Precision { get; } = options.Number("precision", 3);

    public string[] Loads { get; } = options.Text("loads", "10,100,1000,users").Split(',');

    public string[] Ways { get; } = options.Text("ways", "url.100,file.100,drone.100,url.1000,endpoints.1000").Split(',');

    public string[] Works { get; } = options.Text("works", "get,visit,http2").Split(',');

    /// <summary>Gets the folder of another OpenSSL's libraries, or an empty text.</summary>
    public string OpenSsl { get; } = options.Text("openssl");

    public int SecondsOr(int usual) => options.Number("seconds", usual);

    public async Task<Installation> InstallAsync() => _orca ??= await Installation.CreateAsync(options.Text("packages"));

    /// <summary>Installs the version to compare with, if the options name one.</summary>
    public async Task<Installation?> InstallBeforeAsync() => options.Text("before") is { Length: > 0 } packages ? _before ??= await Installation.CreateAsync(packages) : null;

    public void Dispose()
    {
        _orca?.Dispose();
        _before?.Dispose();
    }
}
