using StackExchange.Redis;
using StackExchange.Redis.Availability;

namespace Orca.Swarm.Redis;

/// <summary>Gives up a connection that has gone silent after 4 s instead of 14 s, but keeps one to a server that rejects writes for a reason that a new connection wouldn't change.</summary>
internal sealed class RedisCircuitBreaker : CircuitBreaker
{
    private readonly CircuitBreaker _usual = new Builder { FailureRateThreshold = 50, MinimumNumberOfFailures = 2, MetricsWindowSize = TimeSpan.FromSeconds(5) };

    public override Accumulator CreateAccumulator() => new Failures(_usual.CreateAccumulator());

    private sealed class Failures(Accumulator usual) : Accumulator
    {
        public override void ObserveResult(in FaultContext fault) =>
            usual.ObserveResult(fault.ErrorKind is RedisErrorKind.OutOfMemory or RedisErrorKind.Misconfigured or RedisErrorKind.NoReplicas ? default : fault);

        public override bool IsHealthy() => usual.IsHealthy();

        public override void Reset() => usual.Reset();
    }
}
