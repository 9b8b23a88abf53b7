using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;
using Orca.Measurement.Wire;
using Orca.Plans;

namespace Orca.Results.Queues;

/// <summary>Joins the logs of all drones into one account for each queue, and writes the receipt that lets them forget those.</summary>
internal sealed class QueueLedger(RunPlan plan)
{
    private const int FewMessages = 200;
    private const int BytesPerMessage = 23;

    private Dictionary<ulong, long> _taken = [];
    private Dictionary<ulong, long> _takenAtReceipt = [];
    private int? _goneAtReceipt;
    private bool _awaitsWholeLogs;
    private List<QueueMember> _members = [];
    private List<QueueTally>? _tallies;

    public List<QueueAccount> Accounts { get; private set; } = [.. plan.Queues.Select(queue => new QueueAccount(queue, plan))];

    /// <summary>Gets the delays that the last <see cref="Add"/> has added to each account.</summary>
    public List<Histogram> RecentDelays { get; private set; } = [];

    /// <summary>Gets or sets the latest checkpoint that the store had when this ledger needed one.</summary>
    public QueueReceipt? Checkpoint { get; set; }

    public List<QueueTally> Tallies => _tallies ??= Tally(_members);

    /// <summary>Gets the time up to which all drones that still work have reported.</summary>
    private long KnownUntil => _members.Where(one => one.IsWorking).Select(one => one.Until).DefaultIfEmpty(QueueTime.Never).Min();

    /// <summary>Returns whether another leader may have taken events that this one never saw.</summary>
    public bool MayBeBehind(IEnumerable<QueueMember> members) => _taken.Count == 0 || members.Any(IsAhead);

    /// <summary>Adds what is new in the logs of all members.</summary>
    public void Add(List<QueueMember> members)
    {
        (_members, _tallies) = (members, null);
        if (MayBeBehind(members))
        {
            AdoptReceipt();
        }

        // The store has lost the checkpoint. Until the drones send all that they have kept, none is a witness that a message is lost.
        _awaitsWholeLogs = members.Exists(member => member is { IsWorking: true, Snapshot.IsPartial: true } && IsAhead(member));
        if (_awaitsWholeLogs)
        {
            (_members, RecentDelays) = ([], []);
            return;
        }

        var before = Accounts.ConvertAll(account => account.Delay.Copy());
        List<QueueEvent> others = [];
        var isComplete = true;
        foreach (var member in members)
        {
            isComplete &= ReadLog(member, others);
        }

        if (!isComplete)
        {
            Accounts.ForEach(account => account.GiveUp(QueueGap.EventsMissing));
        }

        var failed = Apply(others);
        var now = Math.Min(KnownUntil, members.Select(member => member.Until).DefaultIfEmpty().Max());
        Accounts.ForEach(account => account.Settle(now, failed));
        foreach (var account in Accounts.Where(account => account.Listed > QueueAccount.MostOutstanding))
        {
            account.GiveUp(QueueGap.TooManyOutstanding, Tally(account, members).Losses);
        }

        foreach (var (account, peak) in members.SelectMany(member => Accounts.Zip(member.Snapshot.Peaks)))
        {
            account.RaisePeak(peak);
        }

        RecentDelays = [.. Accounts.Zip(before, (account, earlier) => account.Delay.Since(earlier))];
    }

    /// <summary>Returns the tallies of a run that also had a drone of which nothing is known.</summary>
    public List<QueueTally> TallyWithForgottenDrone() => Tally([.. _members, new(Sender: 0, new(), Until: 0) { IsLost = true }]);

    /// <summary>Returns the tallies of a run with a spare drone that has run its services since a time, without a report.</summary>
    public List<QueueTally> TallyWithSpare(TimeSpan since)
    {
        var unseen = new ReceiverSpan(plan.Scenarios.Length, IsStop: true, QueueTime.Of(since), QueueTime.Never);
        return Tally([.. _members, new(Sender: 0, new() { Receivers = [unseen] }, Until: 0)]);
    }

    /// <summary>Confirms the events so far: with a receipt while that is small, and else mostly with an acknowledgment.</summary>
    public QueueConfirmation Confirm()
    {
        if (_awaitsWholeLogs)
        {
            return default;
        }

        var head = new QueueReceipt { IsDrained = IsDrained(), Taken = _taken };
        var listed = Accounts.Sum(account => (long)account.Listed);
        if (listed <= FewMessages)
        {
            return new() { Receipt = WriteReceipt(head) };
        }

        return new()
        {
            Receipt = IsReceiptDue(listed) ? WriteReceipt(head) : null,
            Acknowledgment = (head with { Peaks = Accounts.ConvertAll(account => account.PeakBacklog) }).Encode(),
            Checkpoint = (head with { Accounts = Accounts.ConvertAll(account => account.Encode()) }).Encode(),
        };
    }

    // A receipt goes to each drone, so it's due when it's smaller than the events that the average drone keeps.
    // It's also due when a drone is gone, because no other one has its events.
    private bool IsReceiptDue(long listed)
    {
        var kept = _taken.Select(log => (double)log.Value - _takenAtReceipt.GetValueOrDefault(log.Key)).DefaultIfEmpty().ToList();
        return kept.Average() >= listed * BytesPerMessage || kept.Max() >= QueueOutbox.MostBytes / 4 || CountGone() != _goneAtReceipt;
    }

    private byte[] WriteReceipt(QueueReceipt head)
    {
        (_takenAtReceipt, _goneAtReceipt) = (new(_taken), CountGone());
        return (head with { Accounts = Accounts.ConvertAll(account => account.Encode()) }).Encode();
    }

    private int CountGone() => _members.Count(member => !member.IsWorking);

    private bool IsDrained()
    {
        var known = KnownUntil;
        return _members.TrueForAll(member => !member.IsWorking || member.Snapshot.IsQuiet)
            && Accounts.TrueForAll(account => account.Missing.All(message => message.SentAt + account.Queue.Wait.Ticks < known));
    }

    private List<QueueTally> Tally(List<QueueMember> members) => Accounts.ConvertAll(account => Tally(account, members));

    private QueueTally Tally(QueueAccount account, List<QueueMember> members) =>
        new(account, new(account.Groups, members, KnownUntil, plan.Scenarios.Length));

    private bool IsAhead(QueueMember member) => member.Snapshot.Offset > _taken.GetValueOrDefault(member.Sender);

    // A whole log continues the latest receipt that any drone has, and a partial one continues the checkpoint.
    private void AdoptReceipt()
    {
        var receipts = _members.Select(member => QueueReceipt.Decode(member.Snapshot.Receipt));
        var receipt = receipts.Prepend(Checkpoint).MaxBy(one => one?.Progress);
        if (receipt?.Accounts.Count == plan.Queues.Length)
        {
            _taken = new(receipt.Taken);
            Accounts = [.. receipt.Accounts.Zip(plan.Queues, (bytes, queue) => QueueAccount.Decode(bytes, queue, plan))];
        }
    }

    /// <summary>Books the messages that a member has sent, and collects its other events. Returns false if some are missing.</summary>
    private bool ReadLog(QueueMember member, List<QueueEvent> others)
    {
        var (snapshot, taken) = (member.Snapshot, _taken.GetValueOrDefault(member.Sender));
        var log = new WireReader(snapshot.Log.AsSpan((int)Math.Clamp(taken - snapshot.Offset, 0, snapshot.Log.Length)));
        _taken[member.Sender] = Math.Max(taken, snapshot.Offset + snapshot.Log.Length);
        while (!log.AtEnd)
        {
            var happened = QueueEvent.Read(ref log);
            if (log.Failed || (uint)happened.Queue >= Accounts.Count)
            {
                return false;
            }

            if (happened.Kind == QueueEventKind.Sent)
            {
                Accounts[happened.Queue].Send(happened);
            }
            else
            {
                others.Add(happened);
            }
        }

        return taken >= snapshot.Offset && !snapshot.IsFull;
    }

    /// <summary>Books arrivals and withdrawals, and returns the iterations that have failed.</summary>
    private HashSet<(ulong Sender, long Iteration)> Apply(List<QueueEvent> events)
    {
        HashSet<(ulong, long)> failed = [];

        // Of two arrivals, the later one is the duplicate. A sender that is no member was in an earlier run with the same ID.
        events.Sort(static (one, other) => one.ArrivedAt.CompareTo(other.ArrivedAt));
        foreach (var happened in events)
        {
            switch (happened.Kind)
            {
                case QueueEventKind.Arrived when _taken.ContainsKey(happened.Message.Sender):
                    Accounts[happened.Queue].Arrive(happened);
                    break;
                case QueueEventKind.Withdrawn:
                    Accounts[happened.Queue].Withdraw(happened.Message);
                    break;
                case QueueEventKind.IterationFailed:
                    failed.Add((happened.Message.Sender, happened.By));
                    break;
            }
        }

        return failed;
    }
}

/// <summary>What the leader writes after an interval. Each part is an encoded <see cref="QueueReceipt"/>, or null.</summary>
/// <param name="Receipt">The accounts, which each drone keeps in place of its events.</param>
/// <param name="Acknowledgment">Says which events the drones needn't send again.</param>
/// <param name="Checkpoint">The accounts with the acknowledged events, for a follower or the next leader.</param>
internal readonly record struct QueueConfirmation(byte[]? Receipt, byte[]? Acknowledgment, byte[]? Checkpoint);

/// <summary>One life of a drone, with what it has reported up to a time.</summary>
internal sealed record QueueMember(ulong Sender, QueueSnapshot Snapshot, long Until)
{
    /// <summary>Gets whether it will report more.</summary>
    public bool IsWorking { get; init; }

    /// <summary>Gets whether it is gone without its last report.</summary>
    public bool IsLost { get; init; }
}
