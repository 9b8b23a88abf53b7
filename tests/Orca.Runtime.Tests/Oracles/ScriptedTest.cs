namespace Orca.Tests.Oracles;

/// <summary>Does what a script says, and writes down what happened. One thread.</summary>
internal sealed class ScriptedTest(
    Script script, SimulatedTarget target, ScriptedClient client, TimeProvider clock, DataFeed<int>? feed, List<Visit> visits) : ILoadTest
{
    public Script Script => script;

    public ScriptedClient Client => client;

    public bool IsTornDown { get; private set; }

    private double Now => clock.GetElapsedTime(target.Start!.Value).TotalSeconds;

    // These two ignore their token when they hang.
    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => DoAsync(script.SetUp, CancellationToken.None);

    public async ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct)
    {
        await DoAsync(script.TearDown, script.TearDown == Hook.Hangs ? CancellationToken.None : ct);
        IsTornDown = true;
    }

    public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) =>
        VisitAsync(VisitKind.Start, user, script.LogsIn ? [new Get("/login", Handling.Ensure)] : [], ct);

    public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => VisitAsync(VisitKind.Iteration, user, script.Acts, ct);

    public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) =>
        VisitAsync(VisitKind.Stop, user, script.LogsIn ? [new Get("/logout", Handling.Catch)] : [], ct);

    private async ValueTask VisitAsync(VisitKind kind, VirtualUser user, IEnumerable<Act> acts, CancellationToken ct)
    {
        var visit = new Visit(kind, script.Name, user, user.Iteration) { Began = Now };
        visits.Add(visit);
        List<HttpResponseMessage> sockets = [];
        try
        {
            visit.Row = feed is not null && kind == (script.LogsIn ? VisitKind.Start : VisitKind.Iteration)
                ? await TakeRowAsync(user)
                : null;
            visit.IsLockedOut = kind == VisitKind.Start && script.LockedOutEvery > 0 && (user.Id + 1) % script.LockedOutEvery == 0;
            Identify(user, kind == VisitKind.Iteration ? script.Identity : Identity.None);
            await DoAsync(acts, new(user, sockets, visit, null, ct));
            await DoAsync(kind == VisitKind.Stop ? script.Stop : Hook.None, ct);
        }
        catch (Exception e)
        {
            (visit.Thrown, visit.IsCut) = (e, ct.IsCancellationRequested);
            throw;
        }
        finally
        {
            visit.Ended = Now;
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    private static void Identify(VirtualUser user, Identity identity) => _ = identity switch
    {
        Identity.ReadsId => user.Id,
        Identity.SetsState => user.State = "known",
        Identity.ReadsCookies => user.Cookies,
        _ => null,
    };

    private async ValueTask DoAsync(Hook hook, CancellationToken ct)
    {
        if (hook == Hook.None)
        {
            return;
        }

        // A canceled delay would continue on the thread pool.
        await Task.Delay(TimeSpan.FromSeconds(hook == Hook.Hangs ? 1e6 : 0.05), clock, CancellationToken.None).WaitAsync(ct);
        if (hook == Hook.Throws)
        {
            throw new InvalidOperationException("The hook threw.");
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
            if (act is Get { Handling: Handling.Forget } forgotten)
            {
                _ = ForgetAsync(forgotten, deed, flow.Visit.Iteration % 2 == 0 ? flow : flow with { Token = CancellationToken.None });
                continue;
            }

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
            case Allow allow:
                user.Expect(allow.What);
                break;
            case Call call:
                await target.ServeAsync(call.Path, "", null, flow.Token);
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

    private async Task ForgetAsync(Get get, Deed deed, Flow flow)
    {
        try
        {
            await GetAsync(get, deed, flow);
        }
        catch (Exception e)
        {
            (deed.Thrown, deed.IsCut) = (e, e is OperationCanceledException { InnerException: not TimeoutException });
        }

        deed.Ended = Now;
    }

    private async ValueTask GetAsync(Get get, Deed deed, Flow flow)
    {
        if (get.Handling == Handling.Expect)
        {
            flow.User.Expect("4xx", "5xx");
        }

        var query = get.Deadline is not null ? "?hang" : flow.Visit.Row is { } row ? $"?row={row}" : "";
        using var request = new HttpRequestMessage(HttpMethod.Get, get.Path + (flow.Visit.IsLockedOut ? "?wrong" : query));
        if (get.Upgrades)
        {
            request.Headers.Add("Upgrade", "websocket");
        }

        var line = target.Log.Count;
        var sending = client.SendAsync(flow.User, get, request, flow.Token);
        deed.Line = target.Log.ElementAtOrDefault(line);
        var response = await sending;
        deed.Status = (int)response.StatusCode;
        if (deed.Status == 101)
        {
            flow.Sockets.Add(response);
        }
        else if (get.Handling == Handling.Ensure)
        {
            response.EnsureSuccessStatusCode();
        }
    }

    private sealed record Flow(VirtualUser User, List<HttpResponseMessage> Sockets, Visit Visit, Deed? Step, CancellationToken Token);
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
internal sealed class Visit(VisitKind kind, string scenario, VirtualUser user, long iteration) : Happening
{
    public VisitKind Kind => kind;

    public string Scenario => scenario;

    /// <summary>Gets the user's ID. Read it only after the run, because Orca notices a test that tells its users apart.</summary>
    public long User => user.Id;

    public int Drone { get; } = user.Context.Drone.Index;

    public bool IsLockedOut { get; set; }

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

    /// <summary>Gets or sets the status of a complete response, or 0.</summary>
    public int Status { get; set; }

    /// <summary>Gets or sets the line of a request in the target's log, if it got there.</summary>
    public Served? Line { get; set; }

    public bool HasFailed { get; set; }

    public IEnumerable<Deed> Steps => step is null ? [] : step.Steps.Prepend(step);
}
