using System.Reflection;
using Orca.TestKit;

namespace Orca.Tests.Released;

public sealed class ReleasedApiTests
{
    private const string Library = """
        public enum Color { Red, Green }
        public interface IShop { void Open(); }
        public abstract class Shop { public virtual void Buy(int count = 1) { } public string Name { get; set; } }
        public class Basket<T> { public void Add<TItem>() where TItem : class { } }
        """;

    // If this fails, restore the record from git. A release can't change afterwards.
    [Fact]
    public void Record_OfTheRelease_NeverChanges() =>
        Assert.Equal("c7e6e5ca4d5d1b31e14ccdf251c799a670674340635965e3b443e38649fd9c36", FrozenFolder.Hash(ReleasedRecord.PathOf(".")));

    [Theory]
    [InlineData("Orca.Abstractions")]
    [InlineData("Orca.Runtime")]
    [InlineData("Orca.Hosting")]
    [InlineData("Orca.Elasticsearch")]
    [InlineData("Orca.Dashboard")]
    [InlineData("Orca.SignalR")]
    [InlineData("Orca.Pages")]
    [InlineData("Orca.Blazor")]
    public void PublicApi_AsBuilt_BreaksNoProgram(string library) => Faults.None(ReleasedRecord.FindBreaks(library));

    [Theory]
    [InlineData("Red, Green", "Green, Red", true)]
    [InlineData("int count", "int number", true)]
    [InlineData("count = 1", "count = 2", true)]
    [InlineData("count = 1", "count = 1, int more = 0", true)]
    [InlineData("virtual ", "", true)]
    [InlineData("set;", "init;", true)]
    [InlineData("public string", "public required string", true)]
    [InlineData("public string", "public abstract void Sell(); public string", true)]
    [InlineData("public string", "internal abstract void Sell(); public string", true)]
    [InlineData("Open();", "Open(); void Close();", true)]
    [InlineData("IShop", "IShop : IDisposable", true)]
    [InlineData("public class", "public sealed class", true)]
    [InlineData("<T>", "<T> where T : class", true)]
    [InlineData(": class", ": class, new()", true)]
    [InlineData("where TItem : class", "", false)]
    [InlineData("Green", "Green, Blue", false)]
    [InlineData("Open();", "Open(); void Close() { }", false)]
    [InlineData("public string", "public virtual void Sell() { } public string", false)]
    [InlineData("public class", "public interface IMore { void Go(); } public class", false)]
    public void FindBreaks_ChangedLibrary_TellsBreaksFromAdditions(string before, string after, bool breaks) =>
        Assert.Equal(breaks, ApiRecord.FindBreaks(Describe(Library), Describe(Library.Replace(before, after))).Any());

    private static string[] Describe(string source) => ApiRecord.Of(Assembly.Load(TestCompiler.Compile("Shop", source)));
}
