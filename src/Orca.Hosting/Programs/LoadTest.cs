using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Execution;
using Orca.Execution.Engine;
using Orca.Execution.Http;
using Orca.Execution.Platform;
using Orca.Execution.Warmup;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Experiments;
using Orca.Hosting.Leaders;
using Orca.Hosting.Programs;
using Orca.Isolation;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;
using Orca.Swarm;

namespace Orca;

/// <summary>A load test written in code, with its target, scenarios, and thresholds.</summary>
/// <remarks>It runs in this process, or on a swarm if <c>orca run</c> starts the program.</remarks>
public sealed partial class LoadTest
{
    private readonly string _name;
    private readonly ProgramArguments? _arguments;
    private readonly RunPlanBuilder _plan;
    private readonly Dictionary<string, TestRegistration> _tests = new(StringComparer.Ordinal);
    private readonly JsonObject _given = [];
    private readonly List<Problem> _problems = [];
    private readonly HttpSetUp _http = new();
    private Func<SetUpContext, CancellationToken, Task>? _setUp;
    private Func<SetUpContext, CancellationToken, Task>? _tearDown;
    private Action<OrcaLeaderBuilder>? _results;
    private Action<IServiceCollection>? _register;
    private Action? _restoreOutput;
    private IExperiment? _experiment;
    private Dictionary<string, string> _userSecrets = [];

    private LoadTest(string name, ProgramArguments? arguments) => (_name, _arguments, _plan) = (name, arguments, new(name));

    // Set by 'dotnet run' for a program in one file.
    private static string? EntryPointFile => AppContext.GetData("EntryPointFilePath") as string;

    // What to write after 'dotnet run' or 'orca run'.
    private static string FileName => EntryPointFile is { } file ? Path.GetRelativePath(Environment.CurrentDirectory, file) : ".";

    /// <summary>Creates the load test of a program. It reads <c>--target</c>, <c>--drones</c>, and other options, shows the run, and sets the process's exit code.</summary>
    /// <param name="args">The program's arguments. <c>dotnet run load.cs -- --help</c> lists the options.</param>
    public static LoadTest Create(string[] args)
    {
        ArgumentNullException.ThrowIfNull(args);
        if (OpenFiles.RefuseStart() is { } refusal)
        {
            Console.Error.WriteLine(refusal);
            Environment.Exit(ExitCode.BadInput);
        }

        var arguments = new ProgramArguments(args, Path.GetDirectoryName(EntryPointFile) ?? ".");
        var test = new LoadTest(Path.GetFileNameWithoutExtension(EntryPointFile) ?? Assembly.GetEntryAssembly()?.GetName().Name ?? "load-test", arguments);
        if (LoadTestProgram.Current is null)
        {
            // Uses another processor while the program reads its options and data.
            SwarmJson.BeginWarmup();
            Terminal.Prepare();
            StrayExceptions.Allow();
            AppDomain.CurrentDomain.UnhandledException += test.EndOnBadData;

            // What the program prints before its run must stay out of the JSON.
            if (bool.TryParse(ProgramArguments.Take([.. args], RunOptions.Json.Name, isSwitch: true), out var isJson) && isJson)
            {
                test._restoreOutput = CommandOutput.DivertConsole();
            }
        }

        return test;
    }

    /// <summary>Creates a load test inside another program, such as an xunit test. It writes nothing to the console and sets no exit code.</summary>
    /// <param name="name">The load test's name. Default: the calling method's.</param>
    /// <exception cref="InvalidOperationException">The caller is the entry point of a program.</exception>
    public static LoadTest Create([CallerMemberName] string name = "") => name is "Main" or "<Main>$"
        ? throw new InvalidOperationException(
            "In an application that keeps running, name the test, as in LoadTest.Create(\"shop\"), or use AddOrcaRunner. "
            + "If the whole program is the load test, use LoadTest.Create(args), which can end the process.")
        : new(name, null);

    /// <summary>Sets the address of the system under load. <c>--target</c> overrides it.</summary>
    /// <param name="url">An absolute URL.</param>
    public LoadTest Target(string url)
    {
        _plan.Target(url);
        return this;
    }

    /// <summary>
    /// Declares a parameter that <c>--name value</c> sets, or <c>--name</c> alone for a switch. Tests also find it in their
    /// configuration. All drones get the same value.
    /// </summary>
    /// <typeparam name="T">The parameter's type.</typeparam>
    /// <param name="name">The parameter's name.</param>
    /// <param name="defaultValue">The default value.</param>
    /// <returns>The parameter's value.</returns>
    public T Parameter<T>(string name, T defaultValue)
        where T : IParsable<T>
    {
        if (LoadTestProgram.Current?.Parameters[name] is { } text)
        {
            // The text of a default, such as null, isn't always readable.
            return ValueText.TryParse<T>(text, ProgramArguments.NotationOf<T>(text), out var read, out var fault) ? read
                : text == string.Create(CultureInfo.InvariantCulture, $"{defaultValue}") ? defaultValue
                : throw new FormatException($"The parameter '{name}={text}' {fault}");
        }

        if ($"--{name}" == RunOptions.Json.Name)
        {
            RestoreOutput();
        }

        var value = _arguments is null ? defaultValue : _arguments.Declare(name, defaultValue);
        text = ProgramArguments.FormatParameter(value);
        _plan.Parameter(name, text);
        if (_arguments?.Sets(name) == true)
        {
            _given[name] = text;
        }

        return value;
    }

    /// <summary>Opens a file of the folder <c>data</c> beside the program, also on the drones of a swarm: <c>DataFeed.Circular(test.Data("users.csv").ReadCsv(row => row["name"]))</c>.</summary>
    /// <param name="file">The file's path in that folder, such as <c>users.csv</c>.</param>
    public DataFile Data(string file) => DataFolder.Open(LoadTestProgram.Current is { } program ? DataFolder.Beside(program.AssemblyFile) : DataFolder.OfThisProgram, file);

    /// <summary>Adds a scenario. Its users repeat one iteration.</summary>
    /// <param name="name">The scenario's name.</param>
    /// <param name="load">Its load: one stage, several in brackets, or a weight.</param>
    /// <param name="run">One iteration.</param>
    [OverloadResolutionPriority(1)]
    public LoadTest Scenario(string name, Stages load, Func<VirtualUser, CancellationToken, ValueTask> run) =>
        Add(name, load, new(typeof(LambdaTest), null, ServiceDescriptor.Singleton(run)));

    /// <inheritdoc cref="Scenario(string, Stages, Func{VirtualUser, CancellationToken, ValueTask})"/>
    public LoadTest Scenario(string name, Stages load, Func<VirtualUser, CancellationToken, Task> run) =>
        Scenario(name, load, (user, ct) => new ValueTask(run(user, ct)));

    /// <inheritdoc cref="Scenario(string, Stages, Func{VirtualUser, CancellationToken, ValueTask})"/>
    public LoadTest Scenario<T>(string name, Stages load, Func<VirtualUser, CancellationToken, ValueTask<T>> run) =>
        Scenario(name, load, async (user, ct) => { await run(user, ct).ConfigureAwait(false); });

    /// <summary>Adds a scenario whose users each keep a state, such as a connection. It is disposed with the user.</summary>
    /// <typeparam name="TState">What a user keeps between iterations. Each iteration gets a copy of a tuple, so use a class for values that change.</typeparam>
    /// <param name="name">The scenario's name.</param>
    /// <param name="load">Its load: one stage, several in brackets, or a weight.</param>
    /// <param name="start">Creates a user's state, before its first iteration.</param>
    /// <param name="run">One iteration.</param>
    [OverloadResolutionPriority(1)]
    public LoadTest Scenario<TState>(string name, Stages load, Func<VirtualUser, CancellationToken, Task<TState>> start, Func<VirtualUser, TState, CancellationToken, ValueTask> run) =>
        Add(name, load, new(typeof(LambdaTest<TState>), null, ServiceDescriptor.Singleton(start), ServiceDescriptor.Singleton(run)));

    /// <inheritdoc cref="Scenario{TState}(string, Stages, Func{VirtualUser, CancellationToken, Task{TState}}, Func{VirtualUser, TState, CancellationToken, ValueTask})"/>
    public LoadTest Scenario<TState>(string name, Stages load, Func<VirtualUser, CancellationToken, Task<TState>> start, Func<VirtualUser, TState, CancellationToken, Task> run) =>
        Scenario(name, load, start, (user, state, ct) => new ValueTask(run(user, state, ct)));

    /// <summary>Adds a scenario that runs a test class.</summary>
    /// <typeparam name="TTest">The test. Its constructor can take the same services as in a package.</typeparam>
    /// <param name="name">The scenario's name.</param>
    /// <param name="load">Its load: one stage, several in brackets, or a weight.</param>
    public LoadTest Scenario<TTest>(string name, Stages load)
        where TTest : class, ILoadTest
    {
        if (TestRegistration.FromClass(typeof(TTest)).TryGet(out var test, out var problems))
        {
            return Add(name, load, test);
        }

        _problems.AddRange(problems);
        return this;
    }

    /// <summary>Lets each user of a scenario start at most one iteration in a period, also after a failure. The wait counts in no response time.</summary>
    /// <param name="scenario">The name of a scenario with users or iterations stages.</param>
    /// <param name="period">The shortest time from the start of an iteration to the start of the next.</param>
    public LoadTest Pace(string scenario, TimeSpan period)
    {
        _plan.Pace(scenario, period);
        return this;
    }

    /// <summary>Sets what to do once for a run, before the load, such as creating test data. It runs where the run was started, also if drones elsewhere produce the load.</summary>
    /// <param name="once">The setup. If it throws, the load doesn't start.</param>
    [OverloadResolutionPriority(1)]
    public LoadTest SetUp(Func<CancellationToken, Task> once)
    {
        foreach (var part in Delegate.EnumerateInvocationList(once))
        {
            _setUp += (_, ct) => part(ct);
        }

        return this;
    }

    /// <summary>
    /// Does the same with a context, from which the setup reads the target, and through which it shares values with all users.
    /// </summary>
    /// <param name="once">The setup. If it throws, the load doesn't start.</param>
    public LoadTest SetUp(Func<SetUpContext, CancellationToken, Task> once)
    {
        _setUp += once;
        return this;
    }

    /// <summary>Sets what to do once after the load, where the run was started. It also runs after a stop or a failed setup.</summary>
    /// <param name="once">The teardown. If it throws or outlasts the plan's <c>grace</c>, the run fails.</param>
    [OverloadResolutionPriority(1)]
    public LoadTest TearDown(Func<CancellationToken, Task> once)
    {
        foreach (var part in Delegate.EnumerateInvocationList(once))
        {
            _tearDown += (_, ct) => part(ct);
        }

        return this;
    }

    /// <inheritdoc cref="TearDown(Func{CancellationToken, Task})"/>
    public LoadTest TearDown(Func<SetUpContext, CancellationToken, Task> once)
    {
        _tearDown += once;
        return this;
    }

    /// <inheritdoc cref="LoadTestContext.UseToken" path="/*[not(self::remarks)]"/>
    public LoadTest Token(Func<VirtualUser, CancellationToken, ValueTask<(string Token, TimeSpan? Lifetime)>> getToken)
    {
        ArgumentNullException.ThrowIfNull(getToken);
        _http.Token = getToken;
        return this;
    }

    /// <inheritdoc cref="LoadTestContext.AddHttpHandler" path="/*[not(self::remarks)]"/>
    public LoadTest HttpHandler(Func<VirtualUser, DelegatingHandler> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        _http.Handlers.Add(create);
        return this;
    }

    /// <summary>Sends all requests to a handler instead of the network, such as <c>factory.Server.CreateHandler</c> of a <c>WebApplicationFactory</c>.</summary>
    /// <param name="create">Creates the handler, once for each scenario and drone. Orca disposes it.</param>
    public LoadTest HttpTransport(Func<HttpMessageHandler> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        _http.Transport = create;
        return this;
    }

    /// <summary>Registers services for <see cref="VirtualUser.Services"/> and for constructors, after those of a startup class.</summary>
    /// <param name="register">Adds the services. Called once per drone and scenario.</param>
    public LoadTest Services(Action<IServiceCollection> register)
    {
        ArgumentNullException.ThrowIfNull(register);
        _register += register;
        return this;
    }

    /// <summary>Adds a threshold: a condition that the run must meet to pass.</summary>
    /// <param name="expect">The condition, such as <c>browse p99 &lt; 250ms</c>.</param>
    public LoadTest Threshold(string expect)
    {
        _plan.Threshold(expect);
        return this;
    }

    /// <summary>Makes requests to the target carry a sampled <c>traceparent</c> header: up to 50 a second in the swarm.</summary>
    /// <remarks>The report links the slow ones to your trace viewer.</remarks>
    /// <param name="link">The address of a trace in your viewer, such as <c>https://jaeger.example/trace/{id}</c>. Default: none.</param>
    public LoadTest Traces(string? link = null) => Plan(plan => plan.Traces(link));

    /// <summary>Declares that each stamped message of a channel must reach one receiver. Orca then accounts for every message.</summary>
    /// <param name="name">The channel, as <c>user.Stamp</c> gets it.</param>
    /// <param name="wait">How long a message is awaited before it counts as lost: 100 ms to 30 minutes.</param>
    public LoadTest Queue(string name, TimeSpan wait) => Plan(plan => plan.Queue(name, wait));

    /// <summary>Sets the plan's other settings, such as warm-up, seed, and tags.</summary>
    /// <param name="rest">Changes the plan.</param>
    public LoadTest Plan(Action<RunPlanBuilder> rest)
    {
        ArgumentNullException.ThrowIfNull(rest);
        rest(_plan);
        return this;
    }

    /// <summary>Adds sinks for the results, in addition to the console and the report's files.</summary>
    /// <param name="sinks">Adds the sinks.</param>
    public LoadTest Results(Action<OrcaLeaderBuilder> sinks)
    {
        _results += sinks;
        return this;
    }

    /// <summary>
    /// Makes <see cref="RunAsync"/> search for the highest rate that the target takes, in place of the load of the scenario or the
    /// workload. See <see cref="LoadTestResult.Capacity"/>.
    /// </summary>
    /// <param name="until">What must hold, such as <c>p99 &lt; 200ms, errors &lt; 0.1%</c>. Default: the thresholds, and <c>p99 &lt; 1s</c> if none is about time.</param>
    /// <param name="scenario">The scenario to run, if there are several.</param>
    /// <param name="from">The first rate, in iterations per second. Default: 10.</param>
    /// <param name="max">The rate that the search never exceeds. Default: 10,000.</param>
    /// <param name="trial">How long each rate is measured. The result is confirmed for 12 times as long. Default: 5 s.</param>
    public LoadTest Find(string? until = null, string? scenario = null, decimal? from = null, decimal? max = null, TimeSpan? trial = null)
    {
        _experiment = new CapacityExperiment(until, scenario, from, max, trial);
        return this;
    }

    /// <summary>Runs the load test.</summary>
    /// <remarks>
    /// The lines before this call run in every process of a run, and when the program is packed; let them only create what the tests need.
    /// The lines after it run only where the run was started. Invalid arguments end the process here, with exit code 2.
    /// </remarks>
    /// <param name="ct">Canceled to stop the load. The report then covers the load until that time.</param>
    /// <returns>The result. If the load test was created with a program's arguments, it also sets the exit code of the process.</returns>
    public async Task<LoadTestResult> RunAsync(CancellationToken ct = default)
    {
        // 'orca run load.cs --redis' runs the program in four roles. Without --redis, it only leads, and its drones are in its process.
        //
        //   orca run ─┬─ 1. check  --write-plan and --redis     checks all options, writes the plan, and exits
        //             ├─ 2. pack   --write-plan, from Orca.Sdk  writes the plan for the package, and exits
        //             └─ 3. lead   --redis and Orca__Package    runs SetUp, leads the run, and returns its result
        //   each drone ── 4. test  LoadTestProgram.Current      hands over its tests, and never returns
        if (LoadTestProgram.Current is { } program)
        {
            await program.HandOverAsync(_tests).ConfigureAwait(false);
        }

        RestoreOutput();
        var parsed = _arguments?.Parse();
        if (parsed?.Has(ProgramArguments.Help) == true)
        {
            await Console.Out.WriteLineAsync(_arguments!.FormatHelp(FileName)).ConfigureAwait(false);
            Environment.Exit(ExitCode.Passed);
        }

        var (isSwarm, planFile) = (parsed?.Has(RunOptions.Redis) == true, parsed?.Get(ProgramArguments.WritePlan));
        if (parsed is not null && !isSwarm && planFile is null)
        {
            OwnProcess.Tune();

            // Runs while the plan is read and the host is built. The drone waits for its end.
            _ = JitWarmup.Begin();
        }

        var output = new CommandOutput(parsed?.Has(RunOptions.Json) == true);
        if (!ReadPlan().TryGet(out var run, out var problems))
        {
            return Refuse(problems);
        }

        if (planFile is not null)
        {
            // This is also how 'orca run' has all options checked before it packs the program.
            if (isSwarm && !BuildHost(parsed, run, results: null).TryGet(out _, out problems))
            {
                return Refuse(problems);
            }

            await File.WriteAllTextAsync(planFile, run.PackagePlan, ct).ConfigureAwait(false);
            Environment.Exit(ExitCode.Passed);
        }

        // A swarm needs this program as a package. 'orca run' packs it, and names the package in the environment.
        var configured = ConfiguredValues.FromEnvironment();
        if (parsed?.Has(RunOptions.Push) == true || (isSwarm && configured[nameof(OrcaOptions.Package)] is null))
        {
            return Refuse([new($"'dotnet run' can't run the load test on a swarm: use 'orca run {FileName} --redis ADDRESS'.")]);
        }

        var result = await LeadAsync(parsed, run, configured, output, ct).ConfigureAwait(false);
        if (parsed is not null)
        {
            result.SetExitCode();
        }

        return result;

        LoadTestResult Refuse(ImmutableArray<Problem> found)
        {
            if (parsed is not null)
            {
                Environment.Exit(output.Problems(found));
            }

            return new(ExitCode.BadInput, null, found);
        }
    }

    private async Task<LoadTestResult> LeadAsync(
        ParseResult? parsed, ProgramRun run, IConfigurationSection configured, CommandOutput output, CancellationToken ct)
    {
        var console = parsed is null ? TextWriter.Null : Console.Error;
        _userSecrets = UserSecrets.OfProgram(console);
        var allowed = ConfiguredValues.Bind(configured, new OrcaOptions(), [nameof(OrcaOptions.AllowedTargets)]).Allowed;
        var fixture = new ProgramFixture(_setUp, _tearDown, FindSecret, _http, console) { Allowed = allowed };
        if (ServiceOptions.Read(parsed, _service) is not null)
        {
            return await RunHostAsync(run with { Fixture = fixture }).ConfigureAwait(false);
        }

        var result = await fixture
            .RunAsync(run.Plan, (shared, lifecycle) => RunHostAsync(run with { Shared = shared, Lifecycle = lifecycle }), ct)
            .ConfigureAwait(false);
        if (result.Problems is [.., { Code: ProblemCode.FailedTearDown } unclean])
        {
            await console.WriteLineAsync(unclean.ToString()).ConfigureAwait(false);
        }

        return result;

        string? FindSecret(string name) => configured[$"{nameof(OrcaOptions.Secrets)}:{name}"] ?? _userSecrets.GetValueOrDefault(name);

        // A run that is stopped already still needs its host, for the report.
        async Task<LoadTestResult> RunHostAsync(ProgramRun ready) => BuildHost(parsed, ready, _results).TryGet(out var host, out var found)
            ? await CommandHost.RunAsync(host, parsed, output, ready.Lifecycle?.Stop is null ? ct : default).ConfigureAwait(false)
            : new(output.Problems(found), null, found);
    }

    private void RestoreOutput()
    {
        _restoreOutput?.Invoke();
        _restoreOutput = null;
    }

    // A program reads its data before RunAsync, where Orca can't catch anything.
    private void EndOnBadData(object sender, UnhandledExceptionEventArgs unhandled)
    {
        for (var e = unhandled.ExceptionObject as Exception; e is not null; e = e.InnerException)
        {
            if (e is DataFileException or DataPathException)
            {
                RestoreOutput();
                Environment.Exit(new CommandOutput(_arguments!.Parse().Has(RunOptions.Json)).Problem(new(e.Message)));
            }
        }
    }

    private Outcome<ProgramRun> ReadPlan()
    {
        ImmutableArray<Problem> problems = [.. _problems, .. _arguments?.Check() ?? []];
        problems = problems.IsEmpty && CheckService() is { } unfit ? [unfit] : problems;
        PlanLayer[]? overrides = [];

        // The last layer makes the plan state the values that the program got.
        return problems.IsEmpty && _arguments?.ReadOverrides().TryGet(out overrides, out problems) != false
            && _plan.Build([.. overrides!, new("command line", $$"""{ "parameters": {{_given.ToJsonString()}} }""")]).TryGet(out var plan, out problems)
                ? new ProgramRun(plan with { Warnings = [.. plan.Warnings, .. _arguments?.WarnOfOwnValues(plan) ?? []] }, _tests)
                : problems;
    }

    private Outcome<IHost> BuildHost(ParseResult? parsed, ProgramRun run, Action<OrcaLeaderBuilder>? results)
    {
        var add = (leader => leader.Services.AddSingleton<ITestSource>(run)) + results;
        return CommandHost.BuildLeader(
            parsed, parsed?.Has(RunOptions.Redis) == true, Configure, add, _experiment, _service, EntryPointFile);

        void Configure(OrcaOptions options)
        {
            options.Package ??= ProgramRun.GetPackageId(_name);
            options.Console = parsed is null ? ConsoleOutput.None : options.Console;
            options.Once = parsed?.Has(RunOptions.Once) == true;
            ChooseWatched(options, run);
            UserSecrets.AddTo(options, parsed?.Has(RunOptions.Redis) == true ? [] : _userSecrets);

            // The plan already has what the command line sets.
            options.Load.IsApplied = true;
            parsed?.Apply(new()).Set.Keys.ToList().ForEach(path => options.Set.Remove(path));
        }
    }

    private LoadTest Add(string name, Stages load, TestRegistration test)
    {
        _tests[name] = test with
        {
            Services = [.. test.Services, ServiceDescriptor.Singleton(_http)],
            Register = all => _register?.Invoke(all),
        };
        _ = load.Weight is { } weight ? _plan.Scenario(name, weight) : _plan.Scenario(name, [.. load]);
        return this;
    }
}
