using System.Security.Claims;
using Orca;
using Orca.Hosting;

namespace WebHost;

/// <summary>The application's own API. It passes the user to the runner, so the same rule decides as in the dashboard.</summary>
public static class RunEndpoints
{
    public static async Task<IResult> StartAsync(IOrcaRunner runner, Teams teams, ClaimsPrincipal user, int? rate, CancellationToken ct)
    {
        var request = new OrcaRunRequest("Hello.LoadTests")
        {
            User = user,
            Target = teams.TargetOf(user),
            Load = rate is null ? [] : [Load.Rate(rate.Value).For(seconds: 20)],
        };
        try
        {
            var run = await runner.StartAsync(request, ct);
            return Results.Accepted($"/runs/{run.Id}", new { run.Id });
        }
        catch (OrcaStartException e)
        {
            var status = e switch { { IsForbidden: true } => 403, { IsTransient: true } => 503, _ => 400 };
            return Results.Problem(e.Message, statusCode: status);
        }
    }

    public static async Task<IResult> WaitAsync(IOrcaRunner runner, ClaimsPrincipal user, string id, CancellationToken ct)
    {
        if (await runner.FindForAsync(user, id, ct) is not { } run)
        {
            return Results.NotFound();
        }

        var result = await run.Completion.WaitAsync(ct);
        return result.IsLedElsewhere
            ? Results.Problem("This replica stops. Ask again.", statusCode: 503)
            : Results.Ok(new RunResponse(result.ExitCode, run.Summary.Sentence, $"/load/runs/{id}"));
    }

    public static async Task<IResult> StopAsync(IOrcaRunner runner, ClaimsPrincipal user, string id, CancellationToken ct)
    {
        try
        {
            var stopped = await runner.StopAsync(id, user, "no longer needed", ct);
            return stopped.Problems is [var problem, ..]
                ? Results.Problem(problem.What, statusCode: problem.IsTemporary ? 503 : 409)
                : Results.Accepted();
        }
        catch (UnauthorizedAccessException e)
        {
            return Results.Problem(e.Message, statusCode: 403);
        }
    }
}

public sealed record RunResponse(int ExitCode, string? Sentence, string Report);
