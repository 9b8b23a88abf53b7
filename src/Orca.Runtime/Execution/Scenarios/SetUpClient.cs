using Orca.Execution.Http;
using Orca.Execution.Logins;
using Orca.Execution.Platform;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Execution.Scenarios;

/// <summary>The client of a setup and its teardown. It sends as the first user of a scenario would, but unmeasured. Thread-safe.</summary>
/// <remarks>A setup can run where there is no engine, so the first request opens a session with the few parts that a user needs.</remarks>
internal sealed class SetUpClient : HttpMessageHandler
{
    private readonly Lock _lock = new();
    private readonly Func<Session> _open;
    private Session? _session;

    /// <param name="options">The run.</param>
    /// <param name="scenario">The scenario whose settings apply.</param>
    /// <param name="load">The load whose handlers, token function, and transport apply, or null for those of the options.</param>
    public SetUpClient(LoadEngineOptions options, Scenario scenario, ScenarioLoad? load = null)
    {
        var index = options.Tests.Index().First(test => test.Item.Scenario.Name == scenario.Name).Index;
        var target = load?.Http.Target ?? options.Plan.Target
            ?? (options.Tests[index].HttpSetUp?.Transport is null ? Origins.NoTarget : new("http://localhost/"));
        var cookies = new CookieJar(options.Clock, target);
        _open = () => new(options, index, load?.Http, cookies);
        Http = new(this, disposeHandler: false) { BaseAddress = target, Timeout = scenario.Http.Timeout };
    }

    public HttpClient Http { get; }

    /// <summary>Closes the connections, and renews no token anymore. A later request logs in again, and has the same cookies.</summary>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            (var open, _session) = (_session, null);
            return open?.CloseAsync() ?? Task.CompletedTask;
        }
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken ct) => Blocking.Wait(SendAsync(request, ct));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        Session session;
        lock (_lock)
        {
            session = _session is { User.IsFaulted: false } ? _session : _session = Reopen();
        }

        var user = await session.User.WaitAsync(ct);
        using var invoker = new HttpMessageInvoker(user.HttpHandler, disposeHandler: false);
        var response = await invoker.SendAsync(request, ct);
        SetUpWatch.Keep(request, response);
        return response;
    }

    // A setup may try again until the identity provider has started.
    private Session Reopen()
    {
        _ = _session?.CloseAsync();
        return _open();
    }

    private sealed class Session
    {
        private readonly ScenarioLoad _load;
        private readonly bool _ownsTransport;

        public Session(LoadEngineOptions options, int index, ScenarioHttp? ofUsers, CookieJar cookies)
        {
            if (options.Tests[index].Scenario.Http.Secrets.FirstOrDefault(name => !options.Secrets.ContainsKey(name)) is { } secret)
            {
                throw new InvalidOperationException(
                    $"The setup's requests need the secret '{secret}' on this machine. Set the variable Orca__Secrets__{secret}.");
            }

            var tests = options.Tests.Select(test => test with
            {
                Scenario = test.Scenario with { Http = test.Scenario.Http with { Reactor = false, DiscardBodies = false } },
                HttpSetUp = ofUsers is null ? test.HttpSetUp : new() { Handlers = [.. ofUsers.Handlers], Token = ofUsers.Tokens.Function },
            });
            var clock = new RunClock(options.Clock);
            var run = new RunState(clock, CancellationToken.None, new Dispatcher(clock));
            _load = new(options with { Tests = [.. tests], Recorder = StandIn.CreateRecorder(options) }, index, run);
            _ownsTransport = ofUsers is null;
            if (ofUsers is not null)
            {
                _load.Http.ShareTransportOf(ofUsers);
            }

            // A handler or a function for tokens may think.
            run.Dispatcher.Start(EndThinking, e => ExecutionLog.DispatcherFailed(options.Logger, e));
            User = StartUserAsync(cookies);
        }

        public Task<StandIn> User { get; }

        public async Task CloseAsync()
        {
            if (User.IsCompletedSuccessfully)
            {
                (await User).Close();
            }

            _load.Http.Tokens.Dispose();
            _load.Http.Connections.Dispose();
            if (_ownsTransport)
            {
                _load.Http.Transport?.Dispose();
            }

            await _load.Run.Dispatcher.DisposeAsync();
        }

        // The first token waits for a request that needs it, because the setup may have to create the account.
        private async Task<StandIn> StartUserAsync(CookieJar cookies)
        {
            if ((_load.Http.SetUp() ?? await _load.Http.Tokens.SetUpAsync(user: null, CancellationToken.None)) is { } problem)
            {
                throw new InvalidOperationException(problem.ToString());
            }

            var user = new StandIn(_load, 0, cookies);
            user.Http.Timeout = Timeout.InfiniteTimeSpan;
            return user;
        }

        private long EndThinking(long now)
        {
            var next = _load.Run.Wheel.Turn(now);
            _load.Run.Queue.Flush();
            return next;
        }
    }
}
