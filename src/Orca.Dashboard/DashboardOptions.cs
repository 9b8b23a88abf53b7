using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Registration;

namespace Orca.Dashboard;

/// <summary>Says who may use the dashboard, and what it offers. Bound from the configuration section <c>Orca:Dashboard</c>.</summary>
public sealed class DashboardOptions
{
    /// <summary>The configuration section that these options are bound from.</summary>
    public const string Section = "Orca:Dashboard";

    /// <summary>
    /// Gets or sets the access token with which you sign in to start, change, and stop runs: 16 to 200 ASCII characters, without spaces.
    /// Default: a random one, which works only from this machine, and not through a proxy.
    /// </summary>
    public string? Token { get; set; }

    /// <summary>Gets or sets a token for read-only access, at least 16 characters. Default: none.</summary>
    public string? ReadToken { get; set; }

    /// <summary>Gets the host names under which browsers reach the dashboard, besides localhost, such as <c>load.example</c> or <c>*.example</c>. Default: none.</summary>
    public IList<string> Hosts { get; } = [];

    /// <summary>Gets or sets the authorization policy for starting, changing, and stopping runs, if the endpoints require authorization. Default: none, which allows every authorized user.</summary>
    public string? OperatePolicy { get; set; }

    /// <summary>
    /// Gets or sets the folder whose <c>load.cs</c>, <c>.http</c>, and <c>.rest</c> files the dashboard offers to run. Default: none.
    /// </summary>
    /// <remarks>
    /// Choosing a program builds it, and runs its code on this machine. In <c>orca dashboard</c>, the default is the current folder.
    /// </remarks>
    public string? TestFolder { get; set; }

    /// <summary>Gets or sets the path or address of a link on each page back to your site, such as <c>/</c>. Default: none.</summary>
    public string? BackLink { get; set; }
}

internal sealed class DashboardOptionsRules(IConfiguration configuration) : IValidateOptions<DashboardOptions>
{
    public ValidateOptionsResult Validate(string? name, DashboardOptions options)
    {
        var checks = new OptionsChecks();
        checks.Require(IsToken(options.Token), $"Orca:Dashboard:Token (--token) must be 16 to 200 ASCII characters without spaces. Create one with 'openssl rand -hex 16'.");
        checks.Require(IsToken(options.ReadToken), $"Orca:Dashboard:ReadToken (--read-token) must be 16 to 200 ASCII characters without spaces. Create one with 'openssl rand -hex 16'.");
        checks.Require(options.Token is null || options.Token != options.ReadToken, $"Orca:Dashboard:Token and ReadToken are the same, so everyone who may look could start runs. Use two tokens.");
        checks.Require(
            string.IsNullOrWhiteSpace(options.TestFolder) || Directory.Exists(options.TestFolder),
            $"Orca:Dashboard:TestFolder names '{options.TestFolder}', which isn't a folder. Name the folder of your tests.");
        checks.Require(
            IsLink(options.BackLink), $"Orca:Dashboard:BackLink is '{options.BackLink}'. Write a path such as /, or an HTTP address.");
        foreach (var host in options.Hosts)
        {
            checks.Require(Uri.CheckHostName(host is ['*', '.', .. var domain] ? domain : host) != UriHostNameType.Unknown, $"Orca:Dashboard:Hosts (--host) has '{host}'. Write a name without scheme and port, such as load.example.");
        }

        foreach (var unknown in OptionsCheck.FindUnknownKeys<DashboardOptions>(configuration, DashboardOptions.Section))
        {
            checks.Require(false, $"{unknown}");
        }

        return checks.Result;
    }

    private static bool IsLink(string? link) =>
        link is null or "" or ['/', ..] || (Uri.TryCreate(link, UriKind.Absolute, out var address) && address.Scheme is "http" or "https");

    private static bool IsToken(string? token) => token is null || (token.Length is >= 16 and <= 200 && !token.AsSpan().ContainsAnyExceptInRange('!', '~'));
}
