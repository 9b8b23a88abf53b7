using Orca.Diagnostics.Model;
using Orca.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Symbols;

public sealed class CallFrameTests
{
    private const string Pool = "System.Threading.ThreadPoolWorkQueue:Dispatch";

    [Theory]
    [InlineData("Shop.Cart", "Add", "Cart.Add")]
    [InlineData("Shop.Cart+<AddAsync>d__3", "MoveNext", "Cart.AddAsync")]
    [InlineData("Shop.Cache`1[System.__Canon]", "Get", "Cache.Get")]
    [InlineData("Shop.Cart+<>c__DisplayClass2_0", "<Add>b__0", "a lambda in Cart.Add")]
    [InlineData("Program+<>c+<<<Main>$>b__0_1>d", "MoveNext", "a lambda in Program.Main")]
    [InlineData("Program", "<<Main>$>g__Hash|0_2", "Program.Hash")]
    [InlineData("Shop.Cart+<<Add>g__SaveAsync|3_0>d", "MoveNext", "Cart.SaveAsync")]
    public void Name_OfGeneratedCode_IsThatOfTheSource(string type, string method, string expected) =>
        Assert.Equal(expected, new CallFrame(type, method).Name);

    [Theory]
    [InlineData("App.SetMainPhoto+Handler+<Handle>d__3", "SetMainPhoto.Handler.Handle", false)]
    [InlineData("App.ValidationBehavior`2+<Handle>d__2[System.__Canon]", "ValidationBehavior.Handle", true)]
    public void Name_OfAMediatorsHandler_HasItsOuterType(string type, string name, bool isBehavior)
    {
        var frame = new CallFrame(type, "MoveNext") { IsOwn = true };

        Assert.Equal((name, isBehavior), (frame.Name, frame.IsPipelineBehavior));
    }

    [Theory]
    [InlineData($"System.Threading.Monitor:Wait System.Threading.Tasks.Task:Wait Shop.A:B {Pool}", "Blocked A.B Task.Wait")]
    [InlineData($"System.Threading.WaitHandle:WaitOne System.Threading.Lock:EnterScope Shop.A:B {Pool}", "Locked A.B Lock.EnterScope")]
    [InlineData($"Shop.A:Locks {Pool}", "Locked A.Locks ")]
    [InlineData($"Interop+Crypto:Derive System.Security.Hash:Compute Shop.A:B {Pool}", "Running A.B Hash.Compute")]
    [InlineData("System.Threading.Monitor:Wait System.Threading.Tasks.Task:Wait Program:Main", null)]
    [InlineData($"System.Threading.Monitor:Wait {Pool}", null)]
    [InlineData(
        $"System.Threading.Monitor:Wait System.Threading.Tasks.Task:InternalWaitCore {Pool}",
        "Blocked Code without a frame of its own Task.Wait")]
    [InlineData($"System.Threading.Thread:Sleep Test:Run Orca.Execution.Users.UserLoop:Iterate {Pool}", null)]
    [InlineData(
        $"System.Security.Hash:Compute Microsoft.AspNetCore.Identity.PasswordHasher:Verify {Pool}",
        "Running PasswordHasher.Verify Hash.Compute")]
    [InlineData($"BCrypt.Net.BCrypt:Key BCrypt.Net.BCrypt:HashPassword Shop.A:B:7 {Pool}", "Running A.B (A.cs:7) BCrypt.HashPassword")]

    // Constructed from the names in SqlClient's source. It isn't a stack from Windows.
    [InlineData(
        "Microsoft.Data.SqlClient.SniNativeWrapper:SniReadSyncOverAsync "
        + $"Microsoft.Data.SqlClient.SqlCommand:ExecuteReader Shop.A:B {Pool}",
        "Blocked A.B SqlCommand.ExecuteReader")]
    [InlineData(
        "System.Threading.Monitor:Wait System.Threading.Tasks.Task:InternalWait "
        + $"Microsoft.Extensions.Hosting.HostingAbstractionsHostExtensions:Run Shop.Program:Main {Pool}",
        null)]
    public void Classify_ThreadOutsideManagedCode_TellsWhatItDoes(string stack, string? expected)
    {
        var frames = Frames.Parse(stack);

        var busy = CallFrame.Classify(frames, isNative: true, Frames.Parse("Shop.A:Locks").ToHashSet());

        Assert.Equal(expected, busy is null ? null : $"{busy.Activity} {busy.Method} {busy.Call}");
    }

    [Fact]
    public void Classify_ApplicationHasTheNamespaceOfALibrary_NamesItsMethod()
    {
        var own = new CallFrame("Microsoft.Data.Shop.Basket", "Add") { IsOwn = true };

        var busy = CallFrame.Classify([.. Frames.Parse("AutoMapper.Mapper:Map"), own], isNative: false, new HashSet<CallFrame>());

        Assert.Equal(new(ThreadActivity.Running, "Basket.Add", "Mapper.Map", 1), busy);
    }
}
