using System.Collections.Immutable;
using static Orca.Plans.FileFormat.PlanValue;

namespace Orca.Plans.FileFormat;

/// <summary>The keys of the plan file. A test holds <c>orca.schema.json</c> of Orca.Abstractions to them.</summary>
internal static class PlanKeys
{
    private static readonly TimeSpan Tick = new(1);
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static KeyList<ValidityLimits> Limits { get; } = new KeyList<ValidityLimits>()
        .Add("notStarted", Fraction(1), x => x.NotStarted, (x, value) => x with { NotStarted = value })
        .Add("lateness", Time(), x => x.Lateness, (x, value) => x with { Lateness = value })
        .Add("latenessOfService", Fraction(1000), x => x.LatenessOfService, (x, value) => x with { LatenessOfService = value })
        .Add("delivered", Fraction(1), x => x.Delivered, (x, value) => x with { Delivered = value });

    public static KeyList<TraceSettings> Traces { get; } = new KeyList<TraceSettings>(new())
        .Add("link", Text(PlanReader.ReadLink), x => x.Link, (x, value) => x with { Link = value })
        .Add("perEndpoint", Flag, x => x.PerEndpoint, (x, value) => x with { PerEndpoint = value });

    public static KeyList<RunPlan> Root { get; } = new KeyList<RunPlan>()
        .AddNames("$schema", "format", "name", "package", "target", "quorum", "scenarios", "thresholds", "parameters", "tags")
        .Add("seed", Long, x => x.Seed, (x, value) => x with { Seed = value })
        .Add("interval", Time(100 * Millisecond, Hour), x => x.Interval, (x, value) => x with { Interval = value })
        .Add("precision", Int(1, 4), x => x.Precision, (x, value) => x with { Precision = value })
        .Add("warmUp", Time(), x => x.WarmUp, (x, value) => x with { WarmUp = value })
        .Add("grace", Time(), x => x.Grace, (x, value) => x with { Grace = value })
        .Add("setUpTimeout", Time(Tick), x => x.SetUpTimeout, (x, value) => x with { SetUpTimeout = value })
        .Add("joinTimeout", Time(Tick), x => x.JoinTimeout, (x, value) => x with { JoinTimeout = value })
        .Add("leaderTimeout", Time(Tick), x => x.LeaderTimeout, (x, value) => x with { LeaderTimeout = value })
        .Add("onDroneLost", Word<LostDronePolicy>(), x => x.OnDroneLost, (x, value) => x with { OnDroneLost = value })
        .Add("limits", Section(Limits, ValidityLimits.Default), x => x.Limits, (x, value) => x with { Limits = value })
        .AddNames("http")
        .Add("traces", Section(Traces, new()), x => x.Traces, (x, value) => x with { Traces = value })
        .AddNames("locations", "queues", "workload", "targetMetrics");

    public static KeyList<Scenario> Scenario { get; } = new KeyList<Scenario>()
        .AddNames("test", "load", "weight")
        .Add("maxUsers", Int(1, PlanLimits.MaxRateUsers), x => GetMaxUsers(x), (x, value) => x with { MaxUsers = value })
        .Add("startAfter", StartReader.Value, x => x.Share is null ? StartReader.Get(x) : null, StartReader.Set)
        .Add("pace", Time(), x => x.Pace == TimeSpan.Zero ? null : x.Pace, (x, value) => x with { Pace = value })
        .AddNames("connections", "http", "parameters");

    public static KeyList<Scenario> Workload { get; } = new KeyList<Scenario>()
        .AddNames("load")
        .Add("startAfter", StartReader.Value, StartReader.Get, StartReader.Set);

    public static KeyList<HttpAuth> Auth { get; } = new KeyList<HttpAuth>(new(AuthScheme.None))
        .Add("scheme", Word<AuthScheme>(), x => x.Scheme, (x, value) => x with { Scheme = value }, isAlwaysWritten: true)
        .Add("user", AuthReader.OfAccount, x => x.User, (x, value) => x with { User = value })
        .Add("password", AuthReader.Password, x => ParameterValue.Of(x.Password, x.PasswordSecret), (x, _) => x)
        .Add("accounts", AuthReader.OfAccount, x => x.Accounts, (x, value) => x with { Accounts = value })
        .Add("columns", AuthReader.OfAccount, x => x.Columns, (x, value) => x with { Columns = value })
        .Add("authority", Text(OAuthReader.ReadAddress), x => x.Authority, (x, value) => x with { Authority = value })
        .Add("tokenUrl", Text(OAuthReader.ReadAddress), x => x.TokenUrl, (x, value) => x with { TokenUrl = value })
        .Add("client", Text(), x => x.Client, (x, value) => x with { Client = value })
        .Add(
            "clientSecret",
            OAuthReader.Secret,
            x => ParameterValue.Of(x.ClientSecret, x.ClientSecretName),
            (x, value) => x with { ClientSecret = value.Text, ClientSecretName = value.Secret })
        .Add("secretInBody", Flag, x => x.SecretInBody, (x, value) => x with { SecretInBody = value })
        .Add("scope", Text(), x => x.Scope, (x, value) => x with { Scope = value })
        .Add("fields", OAuthReader.Fields, x => x.Fields, (x, value) => x with { Fields = value });

    public static KeyList<HttpSettings> Http { get; } = new KeyList<HttpSettings>(new())
        .Add("version", HttpReader.Version, x => x.Version, (x, value) => x with { Version = value }, isAlwaysWritten: true)
        .Add("compression", Flag, x => x.Compression, (x, value) => x with { Compression = value }, isAlwaysWritten: true)
        .Add("timeout", Time(Millisecond, Hour), x => x.Timeout, (x, value) => x with { Timeout = value }, isAlwaysWritten: true)
        .Add("trust", Text(HttpReader.ReadTrust), x => x.Trust, (x, value) => x with { Trust = value }, isAlwaysWritten: true)
        .Add("connections", Word<ConnectionMode>(), x => x.Connections, (x, mode) => x with { Connections = mode }, isAlwaysWritten: true)
        .Add("expect", Texts(HttpReader.ReadExpect), x => x.Expect, (x, value) => x with { Expect = value })
        .Add("headers", HttpReader.Headers, x => x, (x, value) => x with { Headers = value.Headers, SecretHeaders = value.SecretHeaders })
        .Add("reactor", Flag, x => x.Reactor, (x, value) => x with { Reactor = value })
        .Add("tlsResumption", Flag, x => x.TlsResumption, (x, value) => x with { TlsResumption = value }, isAlwaysWritten: true)
        .Add("redirects", Flag, x => x.Redirects, (x, value) => x with { Redirects = value })
        .Add("cookies", Word<CookieMode>(), x => x.NamedCookies, (x, value) => x with { Cookies = value })
        .Add("proxy", Text(HttpReader.ReadProxy), x => x.Proxy, (x, value) => x with { Proxy = value })
        .Add("certificate", Text(), x => x.Certificate, (x, value) => x with { Certificate = value, CertificateKey = null })
        .Add("certificateKey", Text(), x => x.CertificateKey, (x, value) => x with { CertificateKey = value })
        .Add("auth", AuthReader.Value, x => x.Auth, (x, value) => x with { Auth = value })
        .Add("unixSocket", Text(NetworkReader.ReadSocket), x => x.UnixSocket, (x, value) => x with { UnixSocket = value })
        .Add("resolve", Texts(NetworkReader.ReadResolve), x => x.Resolve, (x, value) => x with { Resolve = value })
        .Add("sourceAddresses", Texts(NetworkReader.ReadSources), x => x.SourceAddresses, (x, value) => x with { SourceAddresses = value })
        .Add("connectionLifetime", Time(Millisecond), x => x.ConnectionLifetime, (x, value) => x with { ConnectionLifetime = value })
        .Add("routes", Texts(NetworkReader.ReadRoutes), x => x.Routes, (x, value) => x with { Routes = value })
        .Add("discardBodies", Flag, x => x.DiscardBodies, (x, value) => x with { DiscardBodies = value })
        .Add("assets", Flag, x => x.Assets, (x, value) => x with { Assets = value })
        .Add("libraries", Flag, x => x.Libraries, (x, value) => x with { Libraries = value }, isAlwaysWritten: true)
        .Add("otherClients", Word<OtherClientMode>(), x => x.OtherClients, (x, value) => x with { OtherClients = value })
        .Add("renewLogin", Flag, x => x.RenewsLogin, (x, value) => x with { RenewsLogin = value });

    // The keys of these objects only have a meaning together.
    public static ImmutableArray<string> Quorum { get; } = ["min", "max", "wait"];

    public static ImmutableArray<string> UsersStage { get; } = ["users", "to", "for", "iterationsPerUser", "name"];

    public static ImmutableArray<string> RateStage { get; } = ["rate", "to", "for", "iterations", "arrivals", "users", "name"];

    public static ImmutableArray<string> IterationsStage { get; } = ["iterations", "users", "for", "name"];

    public static ImmutableArray<string> PauseStage { get; } = ["pause", "name"];

    public static ImmutableArray<string> Threshold { get; } = ["expect", "that", "after", "abort"];

    public static ImmutableArray<string> Secret { get; } = ["secret"];

    // In a workload, the default must follow a later change of the total.
    private static int? GetMaxUsers(Scenario scenario) =>
        scenario.Share is not null && scenario.MaxUsers == ScenarioReader.DefaultMaxUsers(scenario.Load) ? null : scenario.MaxUsers;
}
