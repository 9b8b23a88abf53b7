using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Runs.Drones;

/// <summary>How a drone that comes after the start gets a place and its slots.</summary>
internal sealed partial class DroneRun
{
    private async Task RunAsSpareAsync(ITestWorker worker, CancellationToken ct)
    {
        if (await PrepareAsync(worker, ct) is { } refusal)
        {
            // The leader sends no packages once another spare has got the place.
            if (!await WithdrawIfNotNeededAsync(ct))
            {
                await DeclineAsync(refusal, ct);
            }

            return;
        }

        await membership.JoinAsync(worker, isSpare: true, ct);
        await TakePartAsync(worker, GetReadyAsync, ct);

        async Task<Share?> GetReadyAsync(CancellationToken token) =>
            await AwaitPlaceAsync(token) && await ArmAsSpareAsync(worker, token) ? await AwaitSlotsAsync(worker, token) : null;
    }

    // Returns true when the leader has chosen this spare, and false if it has no place for it.
    private async Task<bool> AwaitPlaceAsync(CancellationToken ct)
    {
        while (true)
        {
            var document = Document;
            if (document.WantsSpares && document.FindSpare(membership.Name) is { } spare)
            {
                (_predecessor, _expectedShare) = (document.PredecessorOf(spare), new(0, TimeSpan.Zero, document.SlotsOfPlace(spare.Index)));
                DroneLog.Replaces(options.Logger, options.Drone, _predecessor.Drone, document.Run);
                return true;
            }

            if (!HasVacancy(document))
            {
                End = DroneRunEnd.NotChosen;
                DroneLog.NotNeeded(options.Logger, options.Drone, document.Run, "it needs no more spare drones");
                await membership.ShowAsync(static own => own with { IsSpare = false }, ct);
                return false;
            }

            await membership.Changed.WaitAsync(RunTimings.Poll, ct);
        }
    }

    private async Task<bool> WithdrawIfNotNeededAsync(CancellationToken ct)
    {
        await membership.ShowAsync(static own => own with { IsSpare = false }, ct);
        End = HasVacancy(Document) ? End : DroneRunEnd.NotChosen;
        return End == DroneRunEnd.NotChosen;
    }

    private bool HasVacancy(RunDocument document) => document.Vacancies.Any(vacancy => vacancy.Location == options.Location);

    private async Task<Share?> AwaitSlotsAsync(ITestWorker worker, CancellationToken ct)
    {
        while (Document is { WantsSpares: true } document && document.FindSpare(membership.Name) is not null)
        {
            await membership.Changed.WaitAsync(RunTimings.Poll, ct);
        }

        if (TakesNoPart(true, "it has no slots for this drone"))
        {
            return null;
        }

        // It has had no slots so far, and must count the arrivals as the others have.
        worker.Follow(Document.AllChanges);
        return new(0, TimeSpan.Zero, SlotSet.Create(ExpectedShare.Slots.Total, []));
    }

    private async Task<bool> ArmAsSpareAsync(ITestWorker worker, CancellationToken ct)
    {
        var document = Document;
        LateStart late = new(document.CountMembersOf(Place.Index), membership.Clock.Now - document.StartTime!.Value, document.AllChanges)
        {
            Start = membership.Clock.GetTimestamp(document.StartTime.Value),
        };
        if (await SetUpAsync(worker, late, ct) is { } problem)
        {
            await FailAsync(problem, ct);
            return false;
        }

        var check = await CheckConnectionAsync(worker, ct);
        if (check?.Failure is { } failure && Document.Roster.Any(entry => entry.Check is { Failure: null }))
        {
            await FailAsync(new($"It can't connect to the target: {failure}."), ct);
            return false;
        }

        await ShowArmedAsync(problem: null, check, ct);
        return true;
    }
}
