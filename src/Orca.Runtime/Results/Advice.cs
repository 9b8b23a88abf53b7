namespace Orca.Results;

/// <summary>What to do about a finding. A report gives each advice once, and tells them apart by all but their text.</summary>
/// <param name="Code">The <c>adviceCode</c> of the report. It never changes.</param>
/// <param name="Text">The advice in whole sentences.</param>
internal sealed record Advice(string Code, string Text)
{
    /// <summary>The code of the advice that a run with <c>--once</c> has already followed.</summary>
    public const string RunOnce = "run-once";

    public const string CheckLogin = "check-login";

    public const string StartTarget = "start-target";

    /// <summary>Gets the step, endpoint, or status that it names, or null.</summary>
    public string? Subject { get; init; }

    /// <summary>Gets the statistic that it quotes, or null.</summary>
    public string? Statistic { get; init; }

    /// <summary>Gets what remains of it once it was followed, or null.</summary>
    public Advice? Rest { get; init; }

    public override string ToString() => Text;
}
