using Orca.Packages;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>The rules by which a leader decides on the next step of a run.</summary>
public sealed class RunDecisionsTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    [Fact]
    public void Announcing_QuorumHasNotJoined_Waits() => Assert.Null(Decide(Announced("a")));

    [Fact]
    public void Announcing_QuorumHasNotJoinedInTime_AbortsTheRun()
    {
        var decision = Decide(Announced("a") with { SinceLastStep = Long });

        Assert.Equal(RunPhase.Aborted, decision!.Next.Phase);
        Assert.StartsWith("1 of 2 drones joined within 120 s (a)", decision.Problem!.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "1 of 2 drones joined, at most 2m 00s left.")]
    [InlineData(79, "1 of 2 drones joined, at most 1m 20s left.")]
    [InlineData(101, "1 of 2 drones joined, at most 20s left.")]
    [InlineData(119, "1 of 2 drones joined, at most 10s left.")]
    public void Announcing_QuorumHasNotJoined_TellsHowLongItWaits(int seconds, string? text)
    {
        var events = RunEvents.GetAll(Announced("a") with { SinceLastStep = TimeSpan.FromSeconds(seconds) });

        Assert.Equal(text, events.SingleOrDefault(happened => happened.Kind == RunEventKind.Phase)?.Text);
    }

    [Fact]
    public void Announcing_BytesOfAPackageFlow_WaitsWithoutACountdown()
    {
        var run = Announced("a") with { SinceLastStep = Long, Transfer = new(TimeSpan.FromSeconds(1), "The leader has sent 1 MiB") };

        Assert.Null(Decide(run));
        Assert.DoesNotContain(RunEvents.GetAll(run), happened => happened.Code == "waiting-for-quorum");
    }

    [Theory]
    [InlineData("Drone b has 1 MiB", @"Drone b has 1 MiB, .* 120 s \(joinTimeout\)\. 1 of 2 drones joined\..*--push FEED")]
    [InlineData(null, "^1 of 2 drones joined within 120 s.*Start more drones")]
    public void Announcing_NoByteForJoinTimeout_NamesOnlyAnUnfinishedTransfer(string? unfinished, string pattern)
    {
        var decision = Decide(Announced("a") with { SinceLastStep = Long, Transfer = new(Long, unfinished) });

        Assert.Matches(pattern, decision!.Problem!.ToString());
    }

    [Fact]
    public void Starting_TwoMembersShareAName_Warns()
    {
        var run = Starting();
        var twins = run.Document with { Roster = [run.Document.Roster[0], new("a", "2", "h", 1, RosterState.Active)] };

        Assert.DoesNotContain(RunEvents.GetAll(run), happened => happened.Code == "name-shared");
        Assert.Equal("a", Assert.Single(RunEvents.GetAll(run with { Document = twins }), happened => happened.Code == "name-shared").Drone);
    }

    [Fact]
    public void Announcing_QuorumHasJoined_ClosesTheRosterByName()
    {
        var next = Decide(Announced("b", "a"))!.Next;

        Assert.Equal((RunPhase.Starting, "member/a.1"), (next.Phase, next.SwarmSetUpBy));
        Assert.Equal(["a", "b"], next.Roster.Select(entry => entry.Drone));
    }

    [Fact]
    public void Starting_SetupFailsOnTheMemberThatSetsUpTheSwarm_AsksTheNext()
    {
        var run = Starting(quorum: 1) with { Members = Members(Member("a") with { Record = Record("a", MemberState.Failed) }, Member("b")) };

        var next = Decide(run)!.Next;

        Assert.Equal("member/b.1", next.SwarmSetUpBy);
        Assert.Equal([RosterState.Dropped, RosterState.Active], next.Roster.Select(entry => entry.State));
    }

    [Fact]
    public void Starting_TooFewAreLeft_AbortsWithTheReasonOfEach()
    {
        var run = Starting(quorum: 1) with
        {
            Members = Members(Member("a") with { Record = Record("a", MemberState.Failed) with { Reason = "No disk." } }, Member("b") with { Record = Record("b", MemberState.Failed) with { Reason = "No memory." } }),
        };

        Assert.Equal("0 of 1 drone is ready; left out: a: No disk.; b: No memory.", Decide(run)!.Problem!.What);
    }

    [Theory]
    [InlineData(100, false, 700)]
    [InlineData(600, false, 1_700)]
    [InlineData(60_000, false, 2_000)]
    [InlineData(100, true, 2_000)]
    public void Starting_AllAreArmed_StartsAllAtOneTimeThatTheSlowestCanMeet(int setUpMs, bool isTakenOver, int aheadMs)
    {
        var run = Starting() with { Members = Members(Member("a") with { Record = Record("a", MemberState.Armed) }, Member("b") with { Record = Record("b", MemberState.Armed) }) };
        run = run with { Document = run.Document with { SwarmSetUp = SwarmSetUp.None } };

        var next = Decide(run with { SinceLastStep = TimeSpan.FromMilliseconds(setUpMs), IsTakenOver = isTakenOver })!.Next;

        Assert.Equal((RunPhase.Running, run.Time.AddMilliseconds(aheadMs)), (next.Phase, next.StartTime));
        Assert.Equal(["128:0+2*64", "128:1+2*64"], next.Shares.Select(share => share.Slots.ToString()));
    }

    [Theory]
    [InlineData(0, 25)]
    [InlineData(200, 50)]
    [InlineData(5_000, 100)]
    public void Starting_InOneProcess_StartsSoonerAfterAQuickPreparation(int preparationMs, int aheadMs)
    {
        var run = Starting() with { Members = Members(Armed("a"), Armed("b")), LocalDrones = 2 };
        var announced = run.Time.AddMilliseconds(-preparationMs);
        run = run with { Document = run.Document with { SwarmSetUp = SwarmSetUp.None, Announced = announced } };

        Assert.Equal(run.Time.AddMilliseconds(aheadMs), Decide(run)!.Next.StartTime);

        static MemberView Armed(string name) => Member(name) with { Record = Record(name, MemberState.Armed) };
    }

    [Theory]
    [InlineData(2, null, "Running", 2)]
    [InlineData(1, null, "Starting", 1)]
    [InlineData(2, "401", "Aborted", 0)]
    public void Starting_OneHasStartedNoUser_KeepsItIfTheOthersNeedIt(int quorum, string? ofOther, string phase, int active)
    {
        var run = Starting(quorum) with { Members = Members(Armed("a", "401"), Armed("b", ofOther)) };

        var next = Decide(run with { Document = run.Document with { SwarmSetUp = SwarmSetUp.None } })!.Next;

        Assert.Equal((phase, active), ($"{next.Phase}", next.Active.Count()));

        static MemberView Armed(string drone, string? reason) =>
            Member(drone) with { Record = Record(drone, MemberState.Armed) with { Reason = reason } };
    }

    [Fact]
    public void Running_NothingHasHappened_Waits() => Assert.Null(Decide(Running()));

    [Theory]
    [InlineData(4.4, false)]
    [InlineData(4.6, true)]
    public void Running_AMemberIsSilent_LosesItsSlotsOnceItsLeaseHasEnded(double seconds, bool isLost)
    {
        var decision = Decide(Running(Member("a"), Member("b") with { Silence = TimeSpan.FromSeconds(seconds), Version = 7 }));

        Assert.Equal(isLost, decision is not null);
        if (isLost)
        {
            Assert.Equal([("member/b.1", 7L)], decision!.Guards);
            Assert.Equal(("member/a.1", 1, 5500.0, 128), (decision.Next.Shares[^1].Member, decision.Next.Shares[^1].Epoch, decision.Next.Shares[^1].FromMs, decision.Next.Shares[^1].Slots.Count));
            Assert.Equal((RosterState.Lost, "is lost"), (decision.Next.Roster[1].State, decision.Next.Roster[1].Reason));
        }
    }

    [Theory]
    [InlineData(6_300, 6_300)]
    [InlineData(5_200, 5_500)]
    public void Running_AMemberLeaves_HandsItsSlotsOverWhenItSays(double leavesAtMs, double fromMs)
    {
        var decision = Decide(Running(Member("a"), Member("b") with { Record = Record("b", MemberState.Armed) with { LeavesAtMs = leavesAtMs } }))!;

        Assert.Equal("leaves: it was asked to stop", decision.Next.Roster[1].Reason);
        Assert.Empty(decision.Guards);
        Assert.Equal(fromMs, decision.Next.Shares[^1].FromMs);
    }

    [Fact]
    public void Running_EveryMemberIsLost_EndsTheLoad()
    {
        var lost = TimeSpan.FromSeconds(5);

        var next = Decide(Running(Member("a") with { Silence = lost }, Member("b") with { Silence = lost }) with { Drones = [] })!.Next;

        Assert.Equal((RunPhase.Draining, "Every drone is lost: Orca lost contact with drones a, b."), (next.Phase, next.Ended!.Reason));
    }

    [Fact]
    public void Running_AStopIsRequested_EndsTheLoad() =>
        Assert.Equal("The run was stopped: ada", Decide(Running() with { Stop = new("ada", Interrupted: false) })!.Next.Ended!.Reason);

    [Fact]
    public void Running_AllSayThatTheLatestShareIsDone_EndsTheLoad()
    {
        MemberView Done(string drone, long version) => Member(drone) with { Record = Record(drone, MemberState.Armed) with { DoneAt = version } };

        Assert.Null(Decide(Running(Done("a", 9), Done("b", 8))));
        Assert.True(Decide(Running(Done("a", 9), Done("b", 9)))!.Next.Ended!.IsDone);
    }

    [Fact]
    public void Draining_EachMemberHasEnded_CompletesTheRun()
    {
        Assert.Equal(RunPhase.Completed, Decide(Draining(Ended("b")))!.Next.Phase);

        // Its final measurements are here, but it hasn't said yet how its teardown went.
        var silent = Member("b") with { IsFinal = true };
        Assert.Null(Decide(Draining(silent)));
        Assert.Equal(RunPhase.Completed, Decide(Draining(silent with { Silence = TimeSpan.FromSeconds(5) }))!.Next.Phase);
    }

    [Fact]
    public void Draining_AMemberIsAlive_WaitsForItButNotForever()
    {
        Assert.Null(Decide(Draining(Member("b"))));
        Assert.Equal(RunPhase.Completed, Decide(Draining(Member("b")) with { RunTime = Long })!.Next.Phase);
    }

    [Fact]
    public void Running_AbortingThresholdFailed_EndsTheLoadWithAnEvent()
    {
        var run = Running() with { FailedThreshold = "pay p99 < 1s" };

        var ended = run with { Document = Decide(run)!.Next };

        Assert.Contains(
            RunEvents.Create(RunEventKind.StopRequested, "ended-by-threshold", "pay p99 < 1s failed, which ends the load."), RunEvents.GetAll(ended));
    }

    private static Decision? Decide(RunStatus run) => RunDecisions.Decide(run);

    private static RunStatus Announced(params string[] drones) => new()
    {
        Document = new()
        {
            Run = "r",
            Announced = DateTimeOffset.UnixEpoch,
            Leader = "l",
            Phase = RunPhase.Announcing,
            Spec = EncodedSpec.Of(new(Simulation.DrivenSwarm.Plan(2))),
            Lock = new PackageLock { Root = new("P", "1.0.0"), Packages = [], Hash = "" },
        },
        Version = 9,
        Plan = DrivenSwarm.Plan(2),
        Members = Members([.. drones.Select(Member)]),
        SinceLastStep = TimeSpan.FromSeconds(1),
        InTouchFor = Long,
        Time = DateTimeOffset.UnixEpoch,
    };

    private static RunStatus Starting(int quorum = 2)
    {
        var run = Announced("a", "b");
        return run with { Document = Decide(run)!.Next, Plan = DrivenSwarm.Plan(quorum) };
    }

    // Five seconds into a load of ten.
    private static RunStatus Running(params MemberView[] members)
    {
        var run = Starting();
        run = run with { Document = run.Document with { SwarmSetUp = SwarmSetUp.None }, Members = Members(Member("a") with { Record = Record("a", MemberState.Armed) }, Member("b") with { Record = Record("b", MemberState.Armed) }) };
        return run with { Document = Decide(run)!.Next, RunTime = TimeSpan.FromSeconds(5), Members = members.Length == 0 ? run.Members : Members(members) };
    }

    // Two seconds after the load of a run whose other member has ended.
    private static RunStatus Draining(MemberView member)
    {
        var run = Running(Ended("a"), member);
        return run with { Document = run.Document with { Phase = RunPhase.Draining }, RunTime = TimeSpan.FromSeconds(12) };
    }

    private static MemberView Ended(string drone) => Member(drone) with { Record = Record(drone, MemberState.Finished), IsFinal = true };

    private static Dictionary<string, MemberView> Members(params MemberView[] members) => members.ToDictionary(member => member.Name);

    private static MemberView Member(string drone) => new(Record(drone, MemberState.Joined), 1, TimeSpan.FromSeconds(1), TimeSpan.Zero, IsFinal: false);

    private static MemberRecord Record(string drone, MemberState state) => new() { Drone = drone, Life = "1", Since = 0, Host = "h", State = state };
}
