using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

public sealed class HandshakeQueueTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly HandshakeQueue _queue = new();

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    [InlineData(20, 10)]
    public void TryTake_StepsOfTwoMillisecondsAfterOtherWork_GetAsMuchTimeAsItAndAtLeastOneStep(int otherWork, int steps)
    {
        Add(100);

        for (var turn = 0; turn < 3; turn++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(otherWork));
            Assert.Equal(steps, TakeTurn());
        }
    }

    [Fact]
    public void TryTake_AfterALongTimeWithoutHandshakes_CountsOnlyTheWaitOfTheNewOnes()
    {
        Add(1);
        TakeTurn();
        _time.Advance(TimeSpan.FromMinutes(1));

        Add(100);
        _time.Advance(TimeSpan.FromMilliseconds(6));

        Assert.Equal(3, TakeTurn());
    }

    [Fact]
    public void IsFull_From256Steps_HoldsOnlyUntilOneIsTaken()
    {
        Add(255);
        Assert.False(_queue.IsFull);

        Add(1);
        Assert.True(_queue.IsFull);

        Assert.Equal(1, TakeTurn());
        Assert.False(_queue.IsFull);
    }

    private void Add(int steps)
    {
        for (var opened = 1; opened <= steps; opened++)
        {
            _queue.Add(_time.GetTimestamp(), new Step(_time), opened);
        }
    }

    private int TakeTurn()
    {
        var taken = 0;
        for (; _queue.TryTake(_time.GetTimestamp(), out var step); taken++)
        {
            step.Execute();
        }

        return taken;
    }

    private sealed class Step(FakeTimeProvider time) : IThreadPoolWorkItem
    {
        public void Execute() => time.Advance(TimeSpan.FromMilliseconds(2));
    }
}
