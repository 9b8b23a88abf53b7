namespace Orca.Diagnostics.Rules;

/// <summary>Judges one resource of one instance. It is created at its turn, so it sees what earlier rules have left.</summary>
internal interface IRule
{
    /// <summary>Gets whether the resource was measured and found small, or null if its kind is never ruled out.</summary>
    bool? IsInnocent => null;

    /// <summary>Returns the seconds of a piece that the resource explains.</summary>
    double Explain(Piece piece);

    /// <summary>Returns whether what another kind claims in this instance is only an effect of this one.</summary>
    bool Causes(string kind) => false;

    IFigures Measure(Claim claim);
}

internal interface IFigures
{
    Wording Word(string service);
}

internal static class Kinds
{
    public const string Cpu = "cpu", Machine = "machine", Gc = "gc", Lock = "lock", Threads = "threads", DatabasePool = "database-pool",
        HttpPool = "http-pool", ManyQueries = "many-queries", SlowQuery = "slow-query", Downstream = "downstream", Wait = "wait";
}
