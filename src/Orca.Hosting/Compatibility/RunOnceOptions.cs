using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>The options of <see cref="LoadTestHost"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunOnceOptions
{
    internal RunOnceOptions()
    {
    }

    /// <summary>Gets or sets the absolute address of the system under load.</summary>
    public Uri? Target { get; set; }

    /// <summary>Gets or sets the number of iterations. Default: 1.</summary>
    public int Iterations { get; set; } = 1;

    /// <summary>Gets or sets how many virtual users share the iterations. Default: 1.</summary>
    public int Users { get; set; } = 1;

    /// <summary>Gets the test's parameters.</summary>
    public IDictionary<string, string> Parameters { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Gets the values of secret parameters. They override <see cref="Parameters"/>.</summary>
    public IDictionary<string, string> Secrets { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Gets services for the test's constructor. They override those of the startup class.</summary>
    public IServiceCollection Services { get; } = new ServiceCollection();

    /// <summary>Gets or sets which iterations share connections. Default: all.</summary>
    public ConnectionMode Connections { get; set; }

    /// <summary>Gets or sets the seed for random numbers. Default: 1.</summary>
    public long Seed { get; set; } = 1;

    /// <summary>Gets or sets when the setup and the iterations are canceled, unless a debugger is attached. Default: 60 s.</summary>
    public TimeSpan TimeLimit { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets or sets where the test logs to. Default: <see cref="WriteLine"/>.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Gets or sets what receives each line that the test logs, one at a time.</summary>
    public Action<string>? WriteLine { get; set; }

    internal Type? Startup { get; private set; }

    /// <summary>Gets or sets the clock of <see cref="TimeLimit"/>, which tests drive.</summary>
    internal TimeProvider LimitClock { get; set; } = TimeProvider.System;

    /// <summary>Sets the startup class. Default: the only one in the test's assembly.</summary>
    public RunOnceOptions UseStartup<TStartup>()
        where TStartup : class, ILoadTestStartup, new()
    {
        Startup = typeof(TStartup);
        return this;
    }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Iterations);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Users);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Users, PlanLimits.MaxUsers);
        if (TimeLimit != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(TimeLimit, TimeSpan.Zero);
        }

        if (Target is { IsAbsoluteUri: false })
        {
            throw new ArgumentException($"The target '{Target}' isn't an absolute URI. Write it with its scheme, such as https://localhost:5001/.");
        }
    }
}
