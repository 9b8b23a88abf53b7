using Orca.Diagnostics.Model;
using static Orca.Tests.Diagnostics.Rules.ImaginedRun;

namespace Orca.Tests.Diagnostics.Rules;

public sealed partial class DiagnoserTests
{
    // A broken counter shows only if it falls below 0.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Diagnose_CounterOfSqlClientIsBroken_NamesTheCallThatHoldsTheConnection(bool isKnown)
    {
        var connection = Query with { Kind = StepKind.Connection };
        var run = new ImaginedRun { Called = [connection], HasBrokenCounter = isKnown }.Slow(connection, 4).Slow(Call, 0.18)
            .Without(isKnown ? [Signal.DatabaseSize, Signal.DatabaseUsed] : [Signal.DatabaseSize]);

        AssertOnly("database-pool", "of that in a call to POST pay/charges", run);
    }
}
