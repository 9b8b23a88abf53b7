using Microsoft.CodeAnalysis;

namespace Orca.Analyzers;

/// <summary>The diagnostics. <c>docs/analyzers.md</c> explains them.</summary>
internal static class Rules
{
    private const string Category = "LoadTest";

    public static readonly DiagnosticDescriptor BlockingCall = Rule(
        "ORCA001",
        "An iteration blocks a thread",
        "'{0}' blocks a thread that other virtual users need. Await the asynchronous version.");

    public static readonly DiagnosticDescriptor ClientPerIteration = Rule(
        "ORCA002",
        "An iteration creates an HTTP client",
        "'new {0}' in an iteration opens new connections each time, and its requests aren't measured. Use user.Http. To reconnect in each iteration, set http.connections to perIteration in the plan.");

    public static readonly DiagnosticDescriptor TokenNotPassed = Rule(
        "ORCA003",
        "A cancellation token is not passed on",
        "'{0}' doesn't get the token '{1}', so it continues after the run has ended, and the iteration counts as interrupted. Pass the token.");

    public static readonly DiagnosticDescriptor SharedState = Rule(
        "ORCA004",
        "An iteration changes state that all users share",
        "All users of the scenario share '{0}' and change it at the same time. Keep the state of one user in user.State or LoadTest<TState>, and count with user.Count.");

    public static readonly DiagnosticDescriptor StepNotAwaited = Rule(
        "ORCA005",
        "A step is not awaited",
        "'{0}' is not awaited, so the iteration may end first, and a failure is lost. Await it.");

    public static readonly DiagnosticDescriptor TimeWithoutUnit = Rule(
        "ORCA006",
        "A time has no unit",
        "'{1}' means hours here. Name the unit, such as {0}(seconds: {1}) or {0}(hours: {1}).");

    public static readonly DiagnosticDescriptor AsyncWithoutTask = Rule(
        "ORCA007",
        "Asynchronous code returns no task",
        "This asynchronous {0} returns void, so nothing waits for it, and an exception in it ends the run. Return a task, and await it.");

    private static DiagnosticDescriptor Rule(string id, string title, string message) =>
        new(id, title, message, Category, DiagnosticSeverity.Warning, isEnabledByDefault: true);
}
