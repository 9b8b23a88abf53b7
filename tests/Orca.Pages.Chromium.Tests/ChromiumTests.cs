using System.Text.Json;
using Microsoft.Playwright;
using Orca.TestKit;
using Orca.Tests.Results;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

public sealed class ChromiumTests(Chromium chromium) : IClassFixture<Chromium>
{
    // Returns whether a request follows.
    private const string Act = """
        json => {
            const { Fills, Click } = JSON.parse(json);
            const find = id => document.querySelector(`#${id}:enabled`);
            for (const { Id, Values, IsFile } of Fills.filter(fill => find(fill.Id))) {
                const field = find(Id);
                if (IsFile) {
                    const chosen = new DataTransfer();
                    chosen.items.add(new File(['a\nb'], Values[0], { type: 'text/csv' }));
                    field.files = chosen.files;
                } else if (field.options) {
                    field.selectedIndex = -1;
                    [...field.options].filter(option => Values.includes(option.value)).forEach(option => option.selected = true);
                } else if (['checkbox', 'radio'].includes(field.type)) {
                    field.checked = Values[0] === 'true';
                } else {
                    field.value = Values[0];
                }
            }

            const control = find(Click ?? 'last');
            if (!control?.form) return 'nothing';
            if (Click) return control.click(), 'sent';
            const first = [...document.querySelectorAll('button, input')]
                .find(each => each.form === control.form && ['submit', 'image'].includes(each.type));
            if (!first) return control.form.requestSubmit(), 'sent';
            control.focus();
            return first.matches(':disabled') ? 'nothing' : 'enter';
        }
        """;

    [Fact]
    public async Task Forms_Generated_AreSentAsChromiumSendsThem()
    {
        var first = Seeds.First(0);
        var cases = Enumerable.Range(first, Seeds.Count(300, 2_000)).Select(seed => new FormGenerator(seed).Create()).ToList();
        await using var site = await FormCase.ServeAsync(cases);
        List<FormCase> answered = [];
        foreach (var some in cases.Chunk(100))
        {
            await using var profile = await NewProfileAsync();
            var page = await profile.NewPageAsync();
            foreach (var each in some)
            {
                answered.Add(each with { Sent = await SubmitAsync(site, page, each) });
            }
        }

        // The fast tests keep the first lines of this file.
        var (lines, ct) = (answered.Select(each => JsonSerializer.Serialize(each, FormCase.Json)), TestContext.Current.CancellationToken);
        await File.WriteAllLinesAsync(Repository.PathOf("artifacts/forms.jsonl"), lines, ct);
        var differences = await FormCase.FindDifferencesAsync(answered);

        Assert.True(differences.Count == 0, string.Join('\n', differences.Prepend(Seeds.HowToRepeat(first))));
        Assert.InRange(answered.Count(each => each.Sent.Length > 0), cases.Count * 0.9, cases.Count);
    }

    [Fact]
    public async Task Assets_OnTwoVisits_AreThoseThatOrcaRequests()
    {
        await using var site = await Site.StartAsync(AssetCase.AnswerAsync);
        await using var profile = await NewProfileAsync();
        foreach (var expected in new[] { AssetCase.FirstVisit, AssetCase.SecondVisit })
        {
            var page = await profile.NewPageAsync();
            await page.GotoAsync(site.Origin, new() { WaitUntil = WaitUntilState.NetworkIdle });

            // On a busy machine, the network can be idle before the first paint, which loads a lazy image.
            await page.WaitForFunctionAsync("() => [...document.images].every(image => image.complete)");
            await page.CloseAsync();
            AssetCase.AssertLogged(expected, site);
        }
    }

    private static async Task<string> SubmitAsync(Site site, IPage page, FormCase form)
    {
        site.Log.Clear();
        await page.GotoAsync(site.Origin + form.Address);

        // The last response is a 204, which ends the navigation as aborted.
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        page.RequestFailed += End;
        var outcome = await page.EvaluateAsync<string>(Act, JsonSerializer.Serialize(form));
        await (outcome == "enter" ? page.Keyboard.PressAsync("Enter") : Task.CompletedTask);
        await (outcome == "nothing" ? Task.CompletedTask : Task.WhenAny(ended.Task, Task.Delay(TimeSpan.FromSeconds(20))));
        page.RequestFailed -= End;
        return FormCase.SentTo(site);

        void End(object? sender, IRequest request) => _ = request.IsNavigationRequest && ended.TrySetResult();
    }

    private async Task<IBrowserContext> NewProfileAsync() => await (await chromium.NewPageAsync()).Context.Browser!.NewContextAsync();
}
