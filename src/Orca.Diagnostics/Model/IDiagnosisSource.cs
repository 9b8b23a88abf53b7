using Orca.Plans;

namespace Orca.Diagnostics.Model;

/// <summary>Feeds the model during one run. Disposing it ends that, and leaves nothing on in the target.</summary>
internal interface IDiagnosisSource : IAsyncDisposable
{
    /// <summary>Meters report once a second.</summary>
    static readonly TimeSpan MeterDelay = TimeSpan.FromSeconds(1.2);

    /// <summary>Gets how long the values of a moment take to arrive.</summary>
    TimeSpan Delay => MeterDelay;

    /// <summary>Begins to feed the model, as far as it can. Returns the first problem, or null. Further ones are gaps.</summary>
    Task<Problem?> StartAsync(TargetModel model, RunPlan plan, CancellationToken ct);

    /// <summary>Adds what is still on its way after the load has ended, and stops.</summary>
    /// <param name="needsDetails">Whether costly details, such as stacks, are worth the wait.</param>
    /// <param name="ct">Cancels the waiting.</param>
    Task CompleteAsync(bool needsDetails, CancellationToken ct);
}
