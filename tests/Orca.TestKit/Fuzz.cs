using System.Diagnostics;
using System.Globalization;

namespace Orca.TestKit;

/// <summary>Checks a property for a fixed number of seeds, and with <c>ORCA_FUZZ_SECONDS</c> for further seeds until that time is over.</summary>
public static class Fuzz
{
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(int.TryParse(Environment.GetEnvironmentVariable("ORCA_FUZZ_SECONDS"), CultureInfo.InvariantCulture, out var seconds) ? seconds : 0);

    /// <summary>Runs the check for each seed, beginning at <see cref="Seeds.First"/>. A failure says how to repeat it.</summary>
    public static void Run(int seeds, Action<Random> check)
    {
        var (watch, first) = (Stopwatch.StartNew(), Seeds.First(0));
        for (var tried = 0; tried < seeds || watch.Elapsed < Time; tried++)
        {
            Seeds.Check(first + tried, seed => check(new Random(seed)));
        }
    }

    /// <summary>Picks one of the items.</summary>
    public static T OneOf<T>(Random random, params T[] items) => items[random.Next(items.Length)];

    /// <summary>Picks a sample, and replaces a few places in it with nothing, with odd characters, or with parts of the samples.</summary>
    public static string Mutate(Random random, params string[] samples)
    {
        var text = OneOf(random, samples);
        for (var changes = random.Next(4); changes > 0; changes--)
        {
            var (at, other) = (random.Next(text.Length + 1), OneOf(random, samples));
            var part = string.Concat(other.Skip(random.Next(other.Length + 1)).Take(random.Next(1, 6)));
            var odd = OneOf(random, "\0", "\"", "'", "\\", "\\ud800", "\r", "\n", " ", "\u00A0", "\uFEFF", "٣", "İ", "😀", "-", "e99", "$1", "0", new string('9', random.Next(40)));
            text = text[..at] + OneOf(random, "", part, part, odd) + text[Math.Min(text.Length, at + random.Next(3))..];
        }

        return text;
    }
}
