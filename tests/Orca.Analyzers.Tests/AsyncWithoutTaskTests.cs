namespace Orca.Tests.Analyzers;

public sealed class AsyncWithoutTaskTests
{
    [Theory]
    [InlineData("new List<string>().ForEach(/*ORCA007*/async path => await user.Http.GetStringAsync(path, ct));")]
    [InlineData("Action send = /*ORCA007*/async delegate { await Task.Yield(); };")]
    [InlineData("Action send = /*ORCA007*/async () => { try { await Task.Yield(); } catch (IOException) { } };")]
    [InlineData("Action send = /*ORCA007*/async () => { try { await Task.Yield(); } catch { throw; } };")]
    [InlineData("async static void /*ORCA007*/Send() => await Task.Yield();")]
    public Task Function_WithoutATask_IsReported(string body) => Marked.IterationAsync(body);

    [Fact]
    public Task Method_OutsideATest_IsReported() =>
        Marked.SourceAsync("class Shop { async static void /*ORCA007*/Send() => await Task.Yield(); }\n");

    [Theory]
    [InlineData("await Task.WhenAll(new List<string>().Select(async path => await user.Http.GetStringAsync(path, ct)));")]
    [InlineData("await Task.Run(async () => await Task.Yield(), ct);")]
    [InlineData("Action send = async () => { try { await Task.Yield(); } catch { } };")]
    [InlineData("Action send = async () => { try { await Task.Yield(); } catch (Exception) { } };")]
    public Task Function_ThatCantEndTheRun_IsLeftAlone(string body) => Marked.IterationAsync(body);
}
