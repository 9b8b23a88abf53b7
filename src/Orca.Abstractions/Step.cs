namespace Orca;

/// <summary>A running step: a named, timed part of an iteration. Don't use it after the step's action has ended.</summary>
/// <remarks>The action of <c>StepAsync</c> can take it as a parameter: <c>user.StepAsync("pay", (step, ct) =&gt; …)</c>.</remarks>
public abstract class Step
{
    /// <summary>Gets the step's name.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// Gets the user's <see cref="VirtualUser.Http"/>, with every request counted in this step, even if other code sends it.
    /// </summary>
    public abstract HttpClient Http { get; }

    /// <summary>Expects error statuses for the requests that follow in this step, so that they don't count as failed.</summary>
    /// <param name="statuses">The statuses, such as 404, or 302 for a redirect to a login page.</param>
    public abstract void Expect(params int[] statuses);

    /// <summary>Expects error statuses for the requests that follow in this step, so that they don't count as failed.</summary>
    /// <param name="statuses">
    /// A status such as <c>404</c>, <c>5xx</c>, or <c>grpc:NotFound</c>; <c>timeout</c> for a request that is canceled or times out;
    /// <c>no-response</c> for any missing or broken response; or <c>graphql</c> for GraphQL errors.
    /// </param>
    public abstract void Expect(params string[] statuses);

    /// <summary>Marks this step and its iteration as failed, without throwing. Only the first failure of a step counts.</summary>
    /// <param name="kind">The error kind that the report counts: a fixed text such as <c>empty-basket</c>, without data.</param>
    /// <param name="message">Details. The report shows the first message of each kind.</param>
    public abstract void Fail(string kind, string? message = null);
}
