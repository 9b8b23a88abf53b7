#:sdk Orca.Sdk@3.0.0
#:package Orca.Blazor@3.0.0

// Each iteration opens a circuit, and closes it.
var test = LoadTest.Create(args).Scenario("prices", Load.Users(4).For(minutes: 1), async (user, ct) =>
{
    var page = await user.OpenBlazorAsync("/prices", ct);
    user.Check("prices", page.Text.Contains("prices"));
});
if (test.Parameter("in-code", false))
{
    test.FindLeaks();
}

await test.RunAsync();
