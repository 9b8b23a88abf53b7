namespace Orca.Results.Facts;

/// <summary>The users of a scenario that listened to the end, and those of them whose messages had stopped.</summary>
internal sealed record SilentListeners(long Count, long Reached, long Silent, TimeSpan Since, bool GotNothing)
{
    /// <summary>Gets how many count against the target.</summary>
    public long Counted => GotNothing ? Count : Silent;

    public bool AreTooMany => GotNothing || 2 * Silent > Reached;

    /// <summary>Returns the listeners of a scenario, or null if it had none.</summary>
    public static SilentListeners? Find(JudgedWork work, string scenario)
    {
        if (work.FindScenario(scenario)?.Listening is not { Listeners: > 0 } users)
        {
            return null;
        }

        // The receivers of a queue compete, so any may get nothing. Its account shows what is missing.
        var index = work.Plan.Scenarios.Select(one => one.Name).ToList().IndexOf(scenario);
        if (work.Queues.Exists(queue => index < 0 || queue.Account.Groups.Count == 0 || queue.Account.Groups.Contains(index)))
        {
            return null;
        }

        var isSilent = users.SilentSince.Count > 0;
        var since = TimeSpan.FromMilliseconds(isSilent ? users.SilentSince.ValueAt(50) : 0);
        var usual = TimeSpan.FromTicks(isSilent ? users.UsualGap.ValueAt(50) / TimeSpan.NanosecondsPerTick : 0);

        // A listener hears nothing once its publisher has ended.
        var margin = TimeSpan.FromSeconds(1) + (2 * usual) + (since * Math.Pow(10, -users.SilentSince.Precision));
        var hasPublisherEnded = work.Planned.Index().Any(other => other.Item.Scenario.Name != scenario
            && work.Measured[other.Index].Listening is not { Listeners: > 0 } && (since - work.EndOf(other.Index)).Duration() <= margin);
        return new(users.Listeners, users.Reached, hasPublisherEnded ? 0 : users.SilentSince.Count, since, users.Messages == 0);
    }
}
