using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting.Leaders;

namespace Orca.Hosting;

/// <summary>Configures the runner of a host, which its dashboard uses too.</summary>
public static class OrcaRunnerExtensions
{
    /// <summary>Adds a rule that decides who may start, change, and stop which run. All rules must agree.</summary>
    /// <param name="builder">The builder of a runner or a dashboard.</param>
    /// <param name="rule">Returns whether the request is allowed. If it throws, the answer is no.</param>
    /// <returns>The builder.</returns>
    /// <remarks>A run then reaches only its target, and the <see cref="OrcaAccessRequest.OtherTargets"/> that a rule adds.</remarks>
    /// <exception cref="InvalidOperationException">The host has neither a runner nor a dashboard.</exception>
    public static OrcaLeaderBuilder Authorize(this OrcaLeaderBuilder builder, Func<OrcaAccessRequest, bool> rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return builder.Authorize(request => Task.FromResult(rule(request)));
    }

    /// <inheritdoc cref="Authorize(OrcaLeaderBuilder, Func{OrcaAccessRequest, bool})"/>
    public static OrcaLeaderBuilder Authorize(this OrcaLeaderBuilder builder, Func<OrcaAccessRequest, Task<bool>> rule)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(rule);
        if (builder.Services.All(service => service.ServiceType != typeof(RunGate)))
        {
            throw new InvalidOperationException("Authorize needs AddOrcaRunner() or AddOrcaDashboard(). A leader of one run has no users.");
        }

        builder.Services.AddSingleton(new AccessRule(rule));
        return builder;
    }

    /// <summary>Adds the health checks <c>orca-live</c> and <c>orca-ready</c>. The second fails while Redis is unavailable.</summary>
    /// <param name="builder">The builder of a runner. All other roles have these checks.</param>
    /// <returns>The builder.</returns>
    public static OrcaLeaderBuilder AddHealthChecks(this OrcaLeaderBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        OrcaHostingExtensions.AddChecks(builder.Services);
        return builder;
    }
}
