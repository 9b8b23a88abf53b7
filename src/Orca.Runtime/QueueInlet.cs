namespace Orca;

/// <summary>The <see cref="QueueMeter"/> in a test's services, which exist before its engine does.</summary>
internal sealed class QueueInlet : QueueMeter
{
    /// <summary>Gets or sets what takes the messages. Before the setup, all are of other runs.</summary>
    public Action<string?>? Target { get; set; }

    public override void Received(string? message) => Target?.Invoke(message);
}
