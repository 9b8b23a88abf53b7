using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting.Leaders;

namespace Orca.Hosting;

/// <summary>Adds access rules and health checks to the runner of a host, which its dashboard uses too.</summary>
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
        ArgumentNullException.ThrowIfNull(rule);
        return AddToGate(builder, new AccessRule(rule), nameof(Authorize));
    }

    /// <summary>Adds a filter that decides who may see which run. All filters must agree.</summary>
    /// <param name="builder">The builder of a runner or a dashboard.</param>
    /// <param name="filter">
    /// Returns whether a user may see a run. It's called often, so keep it quick. If it throws, the answer is no.
    /// </param>
    /// <returns>The builder.</returns>
    /// <remarks>It applies to the whole dashboard, and to the methods of <see cref="IOrcaRunner"/> that take a user.</remarks>
    /// <exception cref="InvalidOperationException">The host has neither a runner nor a dashboard.</exception>
    public static OrcaLeaderBuilder ShowRuns(this OrcaLeaderBuilder builder, Func<ClaimsPrincipal, OrcaRunSummary, bool> filter)
    {
        ArgumentNullException.ThrowIfNull(filter);
        return AddToGate(builder, new RunFilter(filter), nameof(ShowRuns));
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

    private static OrcaLeaderBuilder AddToGate<T>(OrcaLeaderBuilder builder, T rule, string method)
        where T : Delegate
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.All(service => service.ServiceType != typeof(RunGate)))
        {
            throw new InvalidOperationException(
                $"{method} needs AddOrcaRunner() or AddOrcaDashboard(). A leader of one run has no users.");
        }

        builder.Services.AddSingleton(rule);
        return builder;
    }
}
