using Orca.Measurement;
using Orca.Plans;

namespace Orca.Tests.Measurement;

public sealed class ErrorSamplesTests
{
    [Theory]
    [InlineData("http://ada:tulip-4711@shop.test/")]
    [InlineData("""{"password":"tulip and rose"}""")]
    [InlineData("tulip with a known value")]
    public void Offer_ManyKindsWithLongMessages_MasksLittleTextAndShowsNoSecret(string secret)
    {
        var mask = new SecretMask(["tulip with a known value"]);
        List<int> masked = [];
        var samples = new ErrorSamples(text =>
        {
            masked.Add(text.Length);
            return mask.Hide(text);
        });

        for (var kind = 0; kind < 220; kind++)
        {
            samples.Offer(MeasuredPart.Measured, 0, kind, $"failed {new string('-', kind)} {secret} {new string('-', 300)}");
            Assert.Matches("^failed(?!.*tul)", samples.Find(MeasuredPart.Measured, 0, kind).Message);
        }

        Assert.Equal(100, masked.Count(length => length > 200));
    }
}
