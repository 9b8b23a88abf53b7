using Orca.TestKit;

namespace Orca.Tests.Released;

public sealed class ReleasedApiTests
{
    [Fact]
    public void PublicApi_AsBuilt_BreaksNoProgram() => Faults.None(ReleasedRecord.FindBreaks("Orca.Aspire"));
}
