using System.Text.Json;
using Orca.Execution.Connections;
using Orca.Plans;

namespace Orca.Tool.Scripts;

/// <summary>All that a test does, as data: the steps of a user's start, and those of each iteration.</summary>
internal sealed record TestScript(RunPlan Plan, List<ScriptStep> Start, List<ScriptStep> Iteration)
{
    public const string PasswordSecret = "accountPassword";
    public const string ClientSecret = "clientSecret";

    /// <summary>Gets the data file that has <see cref="Variable.Name"/> and <see cref="Variable.Password"/>, or null.</summary>
    public string? Accounts { get; init; }

    /// <summary>Gets what JavaScript functions return to Blazor circuits, or null if the test opens none.</summary>
    public OrderedDictionary<string, JsonElement>? Answers { get; init; }

    public string AnswersFile { get; init; } = "answers.jsonl";

    public bool HasCircuits => Answers is not null;

    public bool HasAnswers => Answers?.Count > 0;

    /// <summary>Gets the <c>Accept-Language</c> of all requests, or null.</summary>
    public string? Language { get; init; }

    /// <summary>Gets sentences about what the test can't repeat. Each fails every iteration, until a person removes its line.</summary>
    public List<string> Omissions { get; init; } = [];

    public IEnumerable<ScriptStep> Steps => Start.Concat(Iteration);

    public IEnumerable<Value> Values => Steps.SelectMany(step => step.Values).Distinct();

    /// <summary>Gets the parameters whose values are secrets of the same name.</summary>
    public IEnumerable<string> Parameters => Values.OfType<Secret>().Select(secret => secret.Name)
        .Union(Plan.Parameters.Keys.Where(key => key == TlsFiles.PasswordParameter));

    /// <summary>Gets the names of all secrets that the test needs.</summary>
    public IEnumerable<string> Secrets =>
        Parameters.Union(Plan.Scenarios[0].Http.SecretHeaders.Values).Concat([NameOfPassword, NameOfClientSecret]).OfType<string>();

    public string? NameOfPassword => Auth?.Password is null ? Auth?.PasswordSecret : PasswordSecret;

    public string? NameOfClientSecret => Auth?.ClientSecret is null ? Auth?.ClientSecretName : ClientSecret;

    private HttpAuth? Auth => Plan.Scenarios[0].Http.Auth;
}
