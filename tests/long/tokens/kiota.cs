#:sdk Orca.Sdk@3.0.0
#:project Notes
using Microsoft.Kiota.Abstractions.Authentication;
using Microsoft.Kiota.Http.HttpClientLibrary;
using Notes;

await LoadTest.Create(args)
    .Target("http://localhost:5490/")
    .Scenario("notes", Load.Rate(2).For(seconds: 5), async (user, ct) =>
    {
        var client = new NotesClient(new HttpClientRequestAdapter(new AnonymousAuthenticationProvider(), httpClient: user.Http));
        var note = await client.Notes.PostAsync(new() { Text = "Buy tea" }, cancellationToken: ct);
        var read = await client.Notes[note!.Id!.Value].GetAsync(cancellationToken: ct);
        user.Check("stored", read!.Text == "Buy tea");
        await client.Notes[note.Id.Value].DeleteAsync(cancellationToken: ct);
    })
    .Threshold("notes checks.stored == 100%")
    .RunAsync();
