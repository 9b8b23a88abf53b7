namespace Orca.Execution.Warmup;

/// <summary>What a heavy load does beyond plain requests, and what its warm-up therefore does too.</summary>
internal readonly record struct WarmupWork(bool UsesTls, bool UsesHttp2, bool UsesJson)
{
    /// <summary>Gets how long the warm-up may take. HTTP/2 and JSON are much more code to compile.</summary>
    public TimeSpan Longest => TimeSpan.FromSeconds(UsesHttp2 || UsesJson ? 10 : 5);
}
