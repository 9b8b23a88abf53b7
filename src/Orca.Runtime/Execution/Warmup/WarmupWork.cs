namespace Orca.Execution.Warmup;

/// <summary>What a heavy load does beyond plain requests, and what its warm-up therefore does too.</summary>
internal readonly record struct WarmupWork(bool UsesTls, bool UsesHttp2, bool UsesJson, bool HasOnlyUsers)
{
    /// <summary>Gets how long the warm-up may take. HTTP/2 and JSON are much more code to compile.</summary>
    public TimeSpan Longest => TimeSpan.FromSeconds(UsesHttp2 || UsesJson ? 10 : 5);

    /// <summary>Gets how many answers include 1,000 of each kind. .NET optimizes a method after that many calls.</summary>
    /// <remarks>The users of the test with JSON make no pause, so few of those answers are for arrivals.</remarks>
    public int QuietAnswers => UsesJson && !HasOnlyUsers ? 10_000 : 3_500;
}
