using Orca.Hosting;

namespace WebHost;

/// <summary>Starts each team's nightly test at 02:00 UTC. All replicas ask throughout that hour, and the key starts it once.</summary>
public sealed class NightlyRun(IOrcaRunner runner, Teams teams, TimeProvider clock, ILogger<NightlyRun> logger) : BackgroundService
{
    public async Task StartDueAsync(DateTimeOffset now, CancellationToken ct)
    {
        foreach (var (name, team) in teams.All.Where(team => team.Value.Nightly is not null && now.UtcDateTime.Hour == 2))
        {
            var user = Teams.CreateUser("nightly", name);
            var key = $"nightly-{name}-{DateOnly.FromDateTime(now.UtcDateTime):O}";
            try
            {
                await runner.StartAsync(new(team.Nightly!) { User = user, Target = teams.TargetOf(user), Key = key }, ct);
            }
            catch (OrcaStartException e)
            {
                logger.LogWarning("The nightly run of {Team} didn't start: {Reason}", name, e.Message);
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await StartDueAsync(clock.GetUtcNow(), stoppingToken);
        }
    }
}
