using Orca.Measurement.Wire;

namespace Orca.Results.Queues;

/// <summary>The line of least squares through the delays of messages over their times of sending, both in seconds.</summary>
/// <remarks>Its slope is the share by which a steady rate exceeds what the consumers take.</remarks>
internal readonly record struct DelayTrend(double Count, double X, double Y, double XX, double XY, double YY)
{
    private const int FewestMessages = 10;

    // Seconds of delay for each second of sending, so the consumers lack 1% or 3%.
    private const double LeastSlope = 0.01, SteepSlope = 0.03;
    private const double LeastRise = 0.05;

    /// <summary>Gets whether the delay rose steadily, and by clearly more than its scatter.</summary>
    /// <remarks>Consumers with uneven times often cause a gentle slope by chance, so such a line must be much straighter.</remarks>
    public bool IsRising
    {
        get
        {
            var (xx, xy, yy) = (XX - (X * X / Count), XY - (X * Y / Count), YY - (Y * Y / Count));
            var slope = xy / xx;
            var length = Math.Sqrt(12 * xx / Count);
            var scatter = Math.Sqrt(Math.Max(0, yy - (slope * xy)) / Count);
            var byChance = (slope > SteepSlope ? 2 : 8) * scatter;
            return Count >= FewestMessages && slope > LeastSlope && slope * length > Math.Max(LeastRise, byChance);
        }
    }

    public static DelayTrend Read(ref WireReader from) =>
        new(Real(ref from), Real(ref from), Real(ref from), Real(ref from), Real(ref from), Real(ref from));

    public DelayTrend Plus(double x, double y) => new(Count + 1, X + x, Y + y, XX + (x * x), XY + (x * y), YY + (y * y));

    public void Write(WireWriter to) => to.Varints(Array.ConvertAll([Count, X, Y, XX, XY, YY], BitConverter.DoubleToInt64Bits));

    private static double Real(ref WireReader from) => BitConverter.UInt64BitsToDouble(from.Varint());
}
