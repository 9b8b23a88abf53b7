using System.Globalization;
using Xunit;

namespace Orca.TestKit;

/// <summary>
/// The seeds that a randomized test tries: a few in <c>dotnet test</c>, many with <c>ORCA_LONG=1</c>, which <c>.ci/run --long</c> sets.
/// With <c>ORCA_FIRST_SEED</c>, they begin at that number.
/// </summary>
public static class Seeds
{
    // Leaves room to count up.
    private const int HighestFirst = 1_000_000_000;

    /// <summary>Gets whether this is a long run.</summary>
    public static bool AreMany { get; } = Environment.GetEnvironmentVariable("ORCA_LONG") == "1";

    /// <summary>Gets how many seeds to try.</summary>
    public static int Count(int few, int many) => AreMany ? many : few;

    /// <summary>Returns the first seed of a test that must pass with any seed: <c>ORCA_FIRST_SEED</c>, or else the usual one.</summary>
    public static int First(int usual)
    {
        if (Environment.GetEnvironmentVariable("ORCA_FIRST_SEED") is not { Length: > 0 } text)
        {
            return usual;
        }

        Assert.True(
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var first) && first <= HighestFirst,
            $"ORCA_FIRST_SEED is '{text}', but it must be a number from 0 to {HighestFirst}.");

        // For assertions about all seeds together.
        TestContext.Current.TestOutputHelper?.WriteLine(HowToRepeat(first));
        return first;
    }

    /// <summary>Returns a sentence with the variables that make a test begin at a seed.</summary>
    public static string HowToRepeat(int seed) => $"Repeat it with ORCA_FIRST_SEED={seed}{(AreMany ? " ORCA_LONG=1" : "")}.";

    /// <summary>Runs a check for each seed, beginning at <see cref="First"/>. A failure says how to repeat it.</summary>
    public static void Each(int usualFirst, int count, Action<int> check)
    {
        foreach (var seed in Enumerable.Range(First(usualFirst), count))
        {
            Check(seed, check);
        }
    }

    /// <summary>Awaits a check for each seed, beginning at <see cref="First"/>. A failure says how to repeat it.</summary>
    public static async Task EachAsync(int usualFirst, int count, Func<int, Task> check)
    {
        foreach (var seed in Enumerable.Range(First(usualFirst), count))
        {
            try
            {
                await check(seed);
            }
            catch (Exception e)
            {
                Fail(seed, e);
            }
        }
    }

    internal static void Check(int seed, Action<int> check)
    {
        try
        {
            check(seed);
        }
        catch (Exception e)
        {
            Fail(seed, e);
        }
    }

    private static void Fail(int seed, Exception failure) => Assert.Fail($"Seed {seed} failed. {HowToRepeat(seed)}\n{failure}");
}
