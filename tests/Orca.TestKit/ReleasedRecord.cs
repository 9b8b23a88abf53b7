using System.Reflection;

namespace Orca.TestKit;

/// <summary>What Orca 2.8 offered to programs, in <c>tests/Released</c>.</summary>
public static class ReleasedRecord
{
    /// <summary>Gets the full path of a file of the record.</summary>
    public static string PathOf(string file) => Repository.PathOf("tests", "Released", "2.8", file);

    /// <inheritdoc cref="FrozenFolder.Copy"/>
    public static TempFolder Copy() => FrozenFolder.Copy(PathOf("."));

    /// <summary>Finds the changes of a library that break programs of the release.</summary>
    public static IEnumerable<string> FindBreaks(string library) =>
        ApiRecord.FindBreaks(File.ReadAllLines(PathOf($"api/{library}.txt")), ApiRecord.Of(Assembly.Load(library)));
}
