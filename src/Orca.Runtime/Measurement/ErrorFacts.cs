namespace Orca.Measurement;

/// <summary>The parts of an error's sample. Rules read these, and people read <see cref="Text"/>.</summary>
internal record struct ErrorFacts
{
    /// <summary>The <see cref="Cause"/> of a response that ended too early, but had begun.</summary>
    public const string AfterHeaders = "AfterHeaders";

    /// <summary>The <see cref="Cause"/> of a timeout that the grace has set, for a request that outlived its iteration.</summary>
    public const string NotAwaited = "NotAwaited";

    /// <summary>The <see cref="Cause"/> of a missing response of another client, if there is no other.</summary>
    public const string OtherClient = "OtherClient";

    private const int MaxRequest = 300;

    /// <summary>The error's message, or the start of the response's body.</summary>
    public string? Message;

    /// <summary>The line of the test that threw, such as <c>load.cs:12</c>.</summary>
    public string? Place;

    /// <summary>The HTTP status behind an exception, the name of a request's socket error, or <see cref="AfterHeaders"/>.</summary>
    public string? Cause;

    /// <summary>The method and the address of a failed request. Of several addresses, it has what they share, and an ellipsis.</summary>
    public string? Request;

    public readonly bool IsEmpty => Message is null && Request is null && Place is null;

    public readonly string? Text =>
        IsEmpty ? null : $"{(Request is null ? "" : $"{Request}\n")}{Message}{(Place is null ? "" : $"\nat {Place}")}";

    public static implicit operator ErrorFacts(string? message) => new() { Message = message };

    /// <summary>Masks secrets, and shortens the message so that <see cref="Text"/> fits into a length.</summary>
    public readonly ErrorFacts Clean(Func<string, string> mask, int maxCharacters)
    {
        var frame = this with { Message = null, Request = Fit(Request, MaxRequest), Place = Fit(Place, MaxRequest) };
        return frame with { Message = Fit(Message, maxCharacters - (frame.Text?.Length ?? 0)) };

        string? Fit(string? text, int most) => text is null ? null : NameTable.Shorten(mask(text), most);
    }
}
