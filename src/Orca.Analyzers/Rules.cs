using Microsoft.CodeAnalysis;

namespace Orca.Analyzers;

/// <summary>The diagnostics. <c>docs/reference/analyzers.md</c> shows each title, and the first sentence of each description.</summary>
internal static class Rules
{
    private const string Category = "LoadTest";

    public static readonly DiagnosticDescriptor BlockingCall = Rule(
        "ORCA001",
        "An iteration blocks a thread",
        "'{0}' blocks a thread that other virtual users need. Await the asynchronous version.",
        "Await the asynchronous form of a call such as `Wait()`, `.Result`, or `Thread.Sleep`. `GetAwaiter().GetResult()` and "
        + "synchronous sockets block too. Thousands of users share a few threads, so one blocked thread delays the others. To wait as "
        + "a person does, call `user.ThinkAsync`.");

    public static readonly DiagnosticDescriptor ClientPerIteration = Rule(
        "ORCA002",
        "An iteration creates an HTTP client",
        "'new {0}' in an iteration opens new connections each time, so the ports can run out. Use user.Http. To reconnect in each iteration, set http.connections to perIteration in the plan.",
        "Use `user.Http` instead of a new `HttpClient` or handler. Otherwise, each iteration opens new connections until the ports "
        + "run out. To test new connections, set `http.connections` to `perIteration` in the plan.");

    public static readonly DiagnosticDescriptor TokenNotPassed = Rule(
        "ORCA003",
        "A cancellation token is not passed on",
        "'{0}' doesn't get the token '{1}', so it continues after the run has ended, and the iteration counts as interrupted. Pass the token.",
        "Pass the nearest token, so that the call ends with the run. In a step, this is the step's own token. Without one, the call "
        + "continues after the run has ended, and its iteration counts as interrupted.");

    public static readonly DiagnosticDescriptor SharedState = Rule(
        "ORCA004",
        "An iteration changes state that all users share",
        "All users of the scenario share '{0}' and change it at the same time. Keep the state of one user in user.State or LoadTest<TState>, and count with user.Count.",
        "Keep the data of one user in `user.State`, or protect shared data with a lock. All users of the scenario share the test's "
        + "fields, the variables outside its lambda, and the collections in those. `LoadTest<TState>` gives each user a typed state. "
        + "Count with `user.Count`. To share data on purpose, you can also use `Interlocked` or a concurrent collection.");

    public static readonly DiagnosticDescriptor StepNotAwaited = Rule(
        "ORCA005",
        "A step is not awaited",
        "'{0}' is not awaited, so the iteration may end first, and a failure is lost. Await it.",
        "Await each step, `ThinkAsync`, and `PaceAsync`, or its time and any failure can be lost. The iteration can end before the "
        + "call does. To run several at once, pass them to `Task.WhenAll`.");

    public static readonly DiagnosticDescriptor TimeWithoutUnit = Rule(
        "ORCA006",
        "A time has no unit",
        "'{1}' means hours here. Name the unit, such as {0}(seconds: {1}) or {0}(hours: {1}).",
        "Write `For(seconds: 30)`, because `For(30)` and `Pause(30)` mean 30 hours.");

    public static readonly DiagnosticDescriptor AsyncWithoutTask = Rule(
        "ORCA007",
        "Asynchronous code returns no task",
        "This asynchronous {0} returns void, so nothing waits for it, and an exception in it ends the run. Return a task, and await it.",
        "Replace `async void` code, such as `list.ForEach(async …)`, with `foreach` or `Task.WhenAll`. Nothing waits for it, and an "
        + "exception in it ends the run. In an event handler, catch all exceptions.");

    private static DiagnosticDescriptor Rule(string id, string title, string message, string description) =>
        new(id, title, message, Category, DiagnosticSeverity.Warning, isEnabledByDefault: true, description);
}
