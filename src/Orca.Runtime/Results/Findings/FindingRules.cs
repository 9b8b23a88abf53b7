using Orca.Results.Facts;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>Says what was found in a run. The <see cref="Judgement"/> is made by then, and nothing here changes it.</summary>
/// <remarks>
/// 1. Each rule words its violations, and adds warnings. 2. <see cref="DroneBlame"/>: what only some drones had is named as theirs.
/// 3. <see cref="Blame"/> words the doubts. 4. <see cref="Ranking"/>: the decisive finding comes first, and nothing is said twice.
/// </remarks>
internal static class FindingRules
{
    /// <summary>The rules for the notes of any run.</summary>
    private static readonly Func<RunOutcome, IEnumerable<RunFinding>>[] NoteRules =
    [
        PartRules.InputShouldBeUsed,
        PartRules.NoteUnusedSettings,
        ThresholdRules.NoteSkipped,
        ThresholdRules.NoteWaitingFollowers,
        TokenRules.ProviderShouldUseTls,
        RunNotes.OnIsolation,
        RunNotes.OnServices,
        RunNotes.OnSharedTarget,
        RunNotes.OnChangedLoad,
        RunNotes.OnReplacements,
        RunNotes.OnReporting,
        DelayNotes.OnOwnDelay,
        ColdDrones.Find,
        FailureRules.ExplainDefaultLimit,
        RunNotes.OfDrones,
        RunNotes.OnScenarios,
        RunNotes.OnUnreadBodies,
        ClockNotes.OnWaits,
        MetricNotes.OnValues,
        StreamRules.NoteUncountedStamps,
        PageRules.PagesShouldActLikeABrowser,
        PageRules.NoteMissingAssets,
        PageRules.NoteLeftCircuits,
    ];

    /// <summary>Returns the findings, the decisive ones first.</summary>
    public static List<RunFinding> Find(RunOutcome run, Judgement judged)
    {
        var found = run.Ending.Started ? new DroneBlame(run, judged, Apply).Assign() : [];
        var notes = NoteRules.SelectMany(rule => rule(run));
        return Ranking.Rank(
            run, [.. EndRules.RunMustNotBeAborted(run), .. GeneratorLimits.Find(run), .. found.Select(new Blame(run).Assign), .. notes]);
    }

    /// <summary>Applies the rules for a run whose load began. Of equally severe findings, that of the earlier rule comes first.</summary>
    private static List<RunFinding> Apply(RunOutcome run, Judgement judged) =>
    [
        .. PartRules.ServiceMustKeepRunning(run, judged),
        .. EndRules.DronesMustNotGiveUp(run),
        .. TokenRules.TokensMustBeValid(run, judged),
        .. ConnectionRules.ConnectionsShouldLast(run),
        .. StuckRules.FewUsersMayBeStuck(run, judged),
        .. FailureRules.FewIterationsMayFail(run, judged),
        .. FailureRules.ExplainRetries(run, judged),
        .. StartRules.UsersMustStart(run, judged),
        .. PageRules.UsersMustLogIn(run, judged),
        .. StreamRules.ListenersMustReceive(run, judged),
        .. StreamRules.StampsMustGoOnArriving(run, judged),
        .. QueueRules.MessagesMustArrive(run, judged),
        .. QueueRules.ConsumersShouldNotMultiply(run),
        .. QueueRules.ConsumersShouldReturn(run),
        .. UnfinishedRules.PollsMustBeDone(run, judged),
        .. LoadRules.LoadMustBeDone(run, judged),
        .. LoadRules.SomethingMustBeMeasured(run, judged),
        .. ThresholdRules.ThresholdsMustHold(run, judged),
        .. PartRules.OnceAllRequestsMustSucceed(run, judged),
        .. PartRules.PartsMustSucceed(run, judged),
        .. UnmeasuredRules.TargetMustGetRequests(run),
        .. UnmeasuredRules.RequestsMustBeSeen(run),
        .. DroneRules.DronesMustKeepUp(judged),
        .. DroneRules.AllDronesShouldConnect(run),
        .. DroneRules.DronesShouldTakeOneWay(run),
        .. DroneRules.NameLostDrones(run),
        .. DroneRules.LocationsShouldKeepTheirShares(run),
        .. PageRules.StepsShouldSeeTheirLastRender(run),
        .. DelayRules.TargetShouldSetThePace(run),
        .. BacklogRules.TargetShouldKeepUp(run),
        .. UnfinishedRules.GraceShouldSuffice(run),
        .. BacklogRules.RunShouldShowABacklog(run),
        .. DisposalRules.ScopesShouldCloseQuickly(run),
        .. FailureRules.RequestsShouldSucceed(run),
        .. OtherClientRules.RequestsShouldSucceed(run),
        .. OtherClientRules.NoteMissingRows(run),
        .. ConnectionRules.StreamsShouldSucceed(run),
        .. SenderRules.ReceiversShouldHearAll(run),
        .. ChannelRules.MessagesShouldReachSomeone(run),
        .. UnmeasuredRules.EachScenarioShouldBeMeasured(run),
        .. NotationRules.ThresholdsShouldSayWhatIsMeant(run),
        .. CheckRules.ChecksShouldPass(run),
        .. ThresholdRules.NameFullMachine(run),
    ];
}
