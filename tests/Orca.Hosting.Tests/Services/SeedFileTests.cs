using Orca.Hosting.Services;

namespace Orca.Tests.Hosting.Services;

public sealed class SeedFileTests
{
    [Theory]
    [InlineData("psql -f db/seed.sql shop", true)]
    [InlineData("sqlite3 shop.db <./db/seed.sql", true)]
    [InlineData(@"sqlcmd -i ..\db\seed.sql", true)]
    [InlineData("psql -f /home/ada/shop/db/seed.sql", false)]
    [InlineData("psql  -f db/reseed.sql", false)]
    public void Names_Command_FindsOnlyAFileThatEachSideHasForItself(string command, bool expected) =>
        Assert.Equal(expected, TreeReader.Names(command, "db/seed.sql"));
}
