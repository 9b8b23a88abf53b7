using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Rules;

public sealed class CircuitMemoryTests
{
    private const double Base = 30e6;

    [Fact]
    public void Measure_AnyRampAndSize_IsWithinAnEighthOrSaysNothing()
    {
        var (runs, told) = (Seeds.Count(200, 5_000), 0);
        Seeds.Each(0, runs, seed =>
        {
            var random = new Random(seed);
            var (users, each, ramp, left) = (random.Next(100, 5_000), random.Next(200_000, 3_000_000), random.Next(1, 40), random.Next(30));
            double Open(double time) => time > 50 ? left : Math.Min(users, users * time / ramp);

            var times = Enumerable.Range(0, random.Next(1, 9)).Select(_ => 50 * random.NextDouble()).Order();
            var collections = times.Select(time => At(time, Base + (each * Open(time))));
            var cost = CircuitMemory.Measure(Service(Open, Signal.HeapAfterFull, collections, Base + (each * left)))!;

            Assert.Equal(users, cost.Most);
            Assert.InRange(cost.BytesEach ?? each, 0.875 * each, 1.125 * each);
            told += cost.BytesEach is null ? 0 : 1;
        });

        Assert.InRange(told, 0.8 * runs, runs);
    }

    [Theory]
    [InlineData(100, true, 20, 100e6, "Shop had up to 100 circuits, and each retained about 977 KiB of its heap.")]
    [InlineData(100, false, 20, 100e6, "each retained at most 977 KiB of its heap. That can include garbage")]
    [InlineData(100, true, 1.5, 100e6, "no garbage was collected while their number was steady")]
    [InlineData(100, true, 20, 1e6, "closing them freed less than 4 MiB")]
    [InlineData(5, true, 20, 100e6, "that takes 10 circuits")]
    public void Measure_OneCollection_SaysWhatItShows(int users, bool isFull, double time, double held, string expected)
    {
        var kind = isFull ? Signal.HeapAfterFull : Signal.HeapAfterYoung;
        var service = Service(at => at is > 1 and < 50 ? users : 0, kind, [At(time, Base + held)], Base);

        Assert.Contains(expected, CircuitMemory.Measure(service)!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Measure_ServiceWithoutCircuits_ReturnsNull() => Assert.Null(CircuitMemory.Measure(new("Shop", "", SharesProcess: false)));

    private static Sample At(double time, double bytes) => new(time - 0.01, time, bytes, bytes);

    private static ServiceView Service(Func<double, double> open, Signal kind, IEnumerable<Sample> collections, double end) =>
        new("Shop", "", SharesProcess: false)
        {
            Series = new Dictionary<Signal, ImmutableArray<Sample>>
            {
                [Signal.Circuits] = [.. Enumerable.Range(0, 53).Select(at => new Sample(at - 1, at, open(at), open(at)))],
                [kind] = [.. collections],
                [Signal.HeapAtEnd] = [At(54, end)],
            }.ToImmutableDictionary(),
        };
}
