namespace Orca.Tests.Oracles;

/// <summary>Does what a script says, and writes down what happened. One thread.</summary>
internal sealed class ScriptedTest(Script script, SimulatedTarget target, TimeProvider clock, DataFeed<int>? feed, List<Visit> visits)
    : ILoadTest
{
    private double Now => clock.GetElapsedTime(target.Start!.Value).TotalSeconds;

    public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) =>
        VisitAsync(VisitKind.Start, user, script.LogsIn ? [new Get("/login", Handling.Ensure)] : [], ct);

    public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => VisitAsync(VisitKind.Iteration, user, script.Acts, ct);

    public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) =>
        VisitAsync(VisitKind.Stop, user, script.LogsIn ? [new Get("/logout", Handling.Catch)] : [], ct);

    private async ValueTask VisitAsync(VisitKind kind, VirtualUser user, IEnumerable<Act> acts, CancellationToken ct)
    {
        var visit = new Visit(kind, script.Name, user.Id, user.Iteration) { Began = Now };
        visits.Add(visit);

        // The timeout of user.Http runs on the machine's clock, and that of its handler on the run's.
        using var http = new HttpClient(user.HttpHandler, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };
        try
        {
            visit.Row = feed is not null && kind == (script.LogsIn ? VisitKind.Start : VisitKind.Iteration)
                ? await TakeRowAsync(user)
                : null;
            await DoAsync(acts, new(user, http, visit, null, ct));
        }
        catch (Exception e)
        {
            (visit.Thrown, visit.IsCut) = (e, ct.IsCancellationRequested);
            throw;
        }
        finally
        {
            visit.Ended = Now;
        }
    }

    // A closed user that fails at once would keep the simulated clock from moving.
    private async ValueTask<int> TakeRowAsync(VirtualUser user)
    {
        try
        {
            return feed!.Next(user);
        }
        catch (DataFeedExhaustedException)
        {
            await Task.Delay(TimeSpan.FromSeconds(0.05), clock);
            throw;
        }
    }

    private async ValueTask DoAsync(IEnumerable<Act> acts, Flow flow)
    {
        foreach (var act in acts)
        {
            var deed = new Deed(act, flow.Step) { Began = Now };
            flow.Visit.Deeds.Add(deed);
            try
            {
                await DoAsync(deed, flow);
            }
            catch (Exception e)
            {
                (deed.Thrown, deed.IsCut) = (e, flow.Token.IsCancellationRequested);
                if (act is not Get { Handling: Handling.Catch } || deed.IsCut)
                {
                    throw;
                }
            }
            finally
            {
                deed.Ended = Now;
            }
        }
    }

    private async ValueTask DoAsync(Deed deed, Flow flow)
    {
        var user = flow.User;
        switch (deed.Act)
        {
            case Get get:
                await GetAsync(get, deed, flow);
                break;
            case Call call:
                await target.ServeAsync(call.Path, "", flow.Token);
                break;
            case Think think:
                await user.ThinkAsync(TimeSpan.FromSeconds(think.Min), TimeSpan.FromSeconds(think.Max));
                break;
            case InStep step:
                await user.StepAsync(step.Name, _ => DoAsync(step.Parts, flow with { Step = deed }));
                break;
            case Together together:
                await Task.WhenAll([.. together.Parts.Select(branch => DoAsync([branch], flow).AsTask())]);
                break;
            case Repeat repeat:
                await DoAsync(Enumerable.Repeat(repeat.Parts, repeat.Times).SelectMany(parts => parts), flow);
                break;
            case Check check:
                user.Check(check.Name, check.Passes);
                break;
            case Count count:
                user.Count(count.Metric);
                break;
            case Fail fail when (user.Iteration + 1) % fail.Every == 0:
                deed.HasFailed = true;
                user.Fail(fail.Throws ? throw new InvalidOperationException("The test threw.") : "wrong");
                break;
        }
    }

    private static async ValueTask GetAsync(Get get, Deed deed, Flow flow)
    {
        if (get.Handling == Handling.Expect)
        {
            flow.User.Expect("4xx", "5xx");
        }

        var query = flow.Visit.Row is { } row ? $"?row={row}" : "";
        using var response = await flow.Http.GetAsync($"http://shop.test{get.Path}{query}", flow.Token);
        deed.Status = (int)response.StatusCode;
        if (get.Handling == Handling.Ensure)
        {
            response.EnsureSuccessStatusCode();
        }
    }

    private sealed record Flow(VirtualUser User, HttpClient Http, Visit Visit, Deed? Step, CancellationToken Token);
}

/// <summary>Something that took time, in seconds since the start of the load.</summary>
internal abstract class Happening
{
    public required double Began { get; init; }

    public double Ended { get; set; } = double.PositiveInfinity;

    public Exception? Thrown { get; set; }

    /// <summary>Gets or sets whether it ended because Orca canceled it.</summary>
    public bool IsCut { get; set; }

    public double Time => Ended - Began;

    public bool HasTimedOut => !IsCut && Thrown is OperationCanceledException;
}

/// <summary>An iteration, or the start or stop of a user.</summary>
internal sealed class Visit(VisitKind kind, string scenario, long user, long iteration) : Happening
{
    public VisitKind Kind => kind;

    public string Scenario => scenario;

    public long User => user;

    public long Iteration => iteration;

    public int? Row { get; set; }

    /// <summary>Gets what the user did, in the order in which it began.</summary>
    public List<Deed> Deeds { get; } = [];
}

internal enum VisitKind
{
    Start,
    Iteration,
    Stop,
}

/// <summary>An act that was done, and the step that it was done in.</summary>
internal sealed class Deed(Act act, Deed? step) : Happening
{
    public Act Act => act;

    public Deed? Step => step;

    /// <summary>Gets or sets the status of the response, or 0.</summary>
    public int Status { get; set; }

    public bool HasFailed { get; set; }

    public IEnumerable<Deed> Steps => step is null ? [] : step.Steps.Prepend(step);
}
