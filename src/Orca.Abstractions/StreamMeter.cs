namespace Orca;

/// <summary>Measures a stream that Orca can't see by itself. Dispose it when the client ends the stream.</summary>
/// <remarks>One caller may send while another receives. Only the first end counts.</remarks>
public abstract class StreamMeter : IDisposable
{
    /// <summary>Counts a message that was sent.</summary>
    /// <param name="bytes">Its size, if it is known.</param>
    public abstract void Sent(long bytes = 0);

    /// <summary>Counts and times a message that has just arrived.</summary>
    /// <param name="bytes">Its size, if it is known.</param>
    public abstract void Received(long bytes = 0);

    /// <summary>Gets a meter for one kind of this stream's messages, such as those of a topic. Count such a message in both.</summary>
    /// <param name="name">A fixed text.</param>
    public abstract StreamMeter Part(string name);

    /// <summary>Notes that the server has ended the stream without an error.</summary>
    public abstract void End();

    /// <summary>Notes that the stream broke, or that the server has ended it with an error.</summary>
    /// <param name="kind">The error kind that the report counts: a fixed text, without data.</param>
    /// <param name="message">Details. The report shows the first message of each kind.</param>
    public abstract void Fail(string kind, string? message = null);

    /// <inheritdoc/>
    public abstract void Dispose();
}
