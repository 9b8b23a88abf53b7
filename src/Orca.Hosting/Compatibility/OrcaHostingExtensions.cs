using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using Orca.Results;

namespace Orca.Hosting;

public static partial class OrcaHostingExtensions
{
    /// <summary>Use the overload with <see cref="OrcaOptions"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static OrcaLeaderBuilder AddOrcaLeader(this IHostApplicationBuilder builder, Action<OrcaLeaderOptions>? configure) =>
        builder.AddOrcaLeader((OrcaOptions current) => configure?.Invoke(new() { Current = current }));

    /// <summary>Use the overload with <see cref="OrcaOptions"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static OrcaBuilder AddOrcaDrone(this IHostApplicationBuilder builder, Action<OrcaDroneOptions>? configure) =>
        builder.AddOrcaDrone((OrcaOptions current) => configure?.Invoke(new() { Current = current }));

    /// <summary>Use the overload with <see cref="OrcaOptions"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static OrcaLeaderBuilder AddOrcaSwarm(this IHostApplicationBuilder builder, Action<OrcaSwarmOptions>? configure) =>
        builder.AddOrcaSwarm((OrcaOptions current) => configure?.Invoke(new() { Current = current }));
}

/// <summary>Use <see cref="LoadTestResult"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OrcaRunResult(int ExitCode, RunReport? Report, ImmutableArray<Problem> Problems)
{
    /// <summary>Copies a result.</summary>
    public static implicit operator OrcaRunResult(LoadTestResult result) => new(result.ExitCode, result.Report, result.Problems);
}
