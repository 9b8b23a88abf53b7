using Microsoft.AspNetCore.Builder;
using Orca.TestKit;
using Orca.Tests.Released.Sites;

namespace Orca.Tests.Released;

/// <summary>The programs that Orca 2.8 built do the same work with today's libraries.</summary>
[Trait("Duration", "Slow")]
public sealed class ReleasedProgramsTests
{
    [Fact]
    public async Task Pages_WithAccountsFromAFile_StoreTheirNotes()
    {
        var site = new NotesSite();

        await ReleasedProgram.PassAsync("pages/notes.1.8.0.nupkg", site.Map);

        Assert.Equal((6, 2), site.Counts);
    }

    [Fact]
    public async Task Blazor_WithTwoUsers_StoresAndFindsItsOrdersOnOneCircuitForEach()
    {
        var site = new OrdersSite();

        await ReleasedProgram.PassAsync("blazor/orders.1.8.0.nupkg", site.Map, site.AddTo);

        Assert.Equal((6, 6, 2), site.Counts);
    }

    [Fact]
    public async Task Tokens_OfTheClientAndOfItsUsers_AreSent()
    {
        var site = new BooksSite();

        await ReleasedProgram.PassAsync("tokens/books.1.8.0.nupkg", site.Map);

        Assert.Equal((10, 6, 4), site.Counts);
    }

    [Fact]
    public async Task Suite_WithPollsAndSharedValues_FinishesEachJob()
    {
        var site = new JobsSite();

        await ReleasedProgram.PassAsync("suite/jobs.1.8.0.nupkg", site.Map, options: ["-e", "staging", "-e", "soak"]);

        Assert.Equal((12, 36, 4, 1), site.Counts);
    }

    // The host checks its rule, its key, and the run.
    [Fact]
    public async Task Host_ThatAuthorizes_StartsOneRunForItsTeam()
    {
        using var folder = ReleasedRecord.Copy();
        string[] options =
        [
            "--feed", folder.At("feed"), "--Orca:Cache", folder.At("cache"), "--Orca:NuGetConfigRoot", folder.Path,
            "--Orca:Set:http.expect", "404",
        ];
        var requests = 0;

        await ReleasedProgram.PassAsync(
            "host/service.1.8.0.nupkg", app => app.MapGet("/", () => Interlocked.Increment(ref requests)), options: options);

        Assert.Equal(20, requests);
    }
}
