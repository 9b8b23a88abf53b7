namespace Orca.Tests.Analyzers;

public sealed class TimeWithoutUnitTests
{
    [Theory]
    [InlineData("Load.Rate(20).For(/*ORCA006*/30);")]
    [InlineData("Load.Users(2).For(/*ORCA006*/1, 30);")]
    [InlineData("var time = 5; Load.Pause(/*ORCA006*/time);")]
    public Task Call_WithoutAUnit_IsReported(string body) => Marked.IterationAsync(body);

    [Theory]
    [InlineData("Load.Rate(20).For(seconds: 30);")]
    [InlineData("Load.Rate(20).For(hours: 1, 30);")]
    [InlineData("Load.Rate(20).For(0, 1, 30);")]
    [InlineData("Load.Pause(TimeSpan.FromHours(3));")]
    public Task Call_WithAClearTime_IsLeftAlone(string body) => Marked.IterationAsync(body);
}
