using Microsoft.CodeAnalysis;

namespace Orca.Analyzers;

/// <summary>The diagnostics. <c>docs/reference/analyzers.md</c> is generated from them.</summary>
internal static class Rules
{
    private const string Category = "LoadTest";

    public static readonly DiagnosticDescriptor BlockingCall = Rule(
        "ORCA001",
        "An iteration blocks a thread",
        "'{0}' blocks a thread that other virtual users need. Await the asynchronous version.",
        "It waits with a call such as `Wait()`, `.Result`, `GetAwaiter().GetResult()`, `Thread.Sleep`, or a synchronous socket. "
        + "Thousands of users share a few threads, so one blocked thread delays the others. Await the asynchronous form. To wait as a "
        + "person does, call `user.ThinkAsync`.");

    public static readonly DiagnosticDescriptor ClientPerIteration = Rule(
        "ORCA002",
        "An iteration creates an HTTP client",
        "'new {0}' in an iteration opens new connections each time, and its requests aren't measured. Use user.Http. To reconnect in each iteration, set http.connections to perIteration in the plan.",
        "`RunAsync` creates an `HttpClient` or a handler. Orca can't measure its requests, and each iteration opens new connections "
        + "until the ports run out. Use `user.Http`. To test new connections, set `http.connections` to `perIteration` in the plan.");

    public static readonly DiagnosticDescriptor TokenNotPassed = Rule(
        "ORCA003",
        "A cancellation token is not passed on",
        "'{0}' doesn't get the token '{1}', so it continues after the run has ended, and the iteration counts as interrupted. Pass the token.",
        "An asynchronous call could take a cancellation token, but gets none. It continues after the run has ended, and its "
        + "iteration counts as interrupted. Pass the nearest token. In a step, this is the step's own token.");

    public static readonly DiagnosticDescriptor SharedState = Rule(
        "ORCA004",
        "An iteration changes state that all users share",
        "All users of the scenario share '{0}' and change it at the same time. Keep the state of one user in user.State or LoadTest<TState>, and count with user.Count.",
        "An iteration changes a field of the test, a variable outside its lambda, or a plain collection in one. All users of the "
        + "scenario share it. Keep the data of one user in `user.State` or `LoadTest<TState>`. Count with `user.Count`. To share data "
        + "on purpose, use a lock, `Interlocked`, or a concurrent collection.");

    public static readonly DiagnosticDescriptor StepNotAwaited = Rule(
        "ORCA005",
        "A step is not awaited",
        "'{0}' is not awaited, so the iteration may end first, and a failure is lost. Await it.",
        "A step, `ThinkAsync`, or `PaceAsync` isn't awaited. The iteration can end first, so the call's time and any failure are lost. Await it, or pass it to "
        + "`Task.WhenAll`.");

    public static readonly DiagnosticDescriptor TimeWithoutUnit = Rule(
        "ORCA006",
        "A time has no unit",
        "'{1}' means hours here. Name the unit, such as {0}(seconds: {1}) or {0}(hours: {1}).",
        "`For(30)` and `Pause(30)` mean 30 hours. Write `For(seconds: 30)`.");

    public static readonly DiagnosticDescriptor AsyncWithoutTask = Rule(
        "ORCA007",
        "Asynchronous code returns no task",
        "This asynchronous {0} returns void, so nothing waits for it, and an exception in it ends the run. Return a task, and await it.",
        "A lambda or method is `async void`, as in `list.ForEach(async …)`. Nothing waits for it, and an exception in it ends the "
        + "run. Use `foreach` or `Task.WhenAll`. In an event handler, catch all exceptions.");

    private static DiagnosticDescriptor Rule(string id, string title, string message, string description) =>
        new(id, title, message, Category, DiagnosticSeverity.Warning, isEnabledByDefault: true, description);
}
