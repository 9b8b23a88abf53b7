using System.Globalization;
using System.Text.Json;
using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;

namespace Orca.Blazor.Acting;

/// <summary>Fills a field as a person does, and waits for the server after each event, because the next field may depend on it.</summary>
internal sealed class Filler(VirtualUser user, Screen screen, Circuit circuit, InputSimulator input)
{
    // People paste longer texts.
    private const int LongestTyped = 100;

    private static readonly string[] OfTyping = ["onkeydown", "onkeypress", "onkeyup", "oninput"];

    /// <summary>How long a list may take to show a choice, or a file field to get ready, after the server has become idle.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private (string Field, string? Within) _last;

    public async Task FillAsync(Filling filling, CancellationToken ct)
    {
        // A browser raises change only when the user leaves a field.
        if ((filling.Field, filling.Within) != _last)
        {
            _last = (filling.Field, filling.Within);
            await CommitAsync(ct);
        }

        var view = screen.View;
        var controls = view.Find(filling.Within).Field(filling.Field);
        var (first, field) = (controls[0], view.NodeOf(controls[0].Element));
        CheckShown(filling, first, field);
        if (first.Type == "password" && filling.Values is [var password])
        {
            user.PageMeter.FilledPassword(first.Name, password);
        }

        user.PageMeter.Transcribe(() => $"fill {Quotes.Of(filling.Field)} with " + (first.Type == "password"
            ? "'***'"
            : Quotes.Of(filling.File?.Name ?? string.Join(", ", filling.Values))));
        if (filling.File is { } file)
        {
            new FormInput().Attach(filling.Field, first, file);
            await UploadAsync(filling, field, file, ct);
        }
        else if (OpensList(field))
        {
            await ChooseAsync(filling, field, ct);
        }
        else
        {
            var input = new FormInput();
            input.Fill(filling.Field, controls, filling.Values);
            await SetAsync(filling, controls.ConvertAll(control => (view.NodeOf(control.Element), input.ValuesOf(control) ?? [])), ct);
        }
    }

    /// <summary>Raises <c>change</c> for the last field, which may enable the button that comes next.</summary>
    public Task CommitAsync(CancellationToken ct) => DoAsync(() => input.Commit(), new("", null, []), ct);

    // A library's list is a field that can't be typed in, inside something that handles the mouse.
    private static bool OpensList(Node field) =>
        field.InputType is not (null or "checkbox" or "radio" or "file") && (field["readonly"] is not null || field.InputType == "hidden")
        && Events.Reaches(field, Events.OfPress);

    private void CheckShown(Filling filling, Control control, Node field)
    {
        // Libraries hide these behind their own pictures.
        var isCovered = control.IsCheckable || control.Type is "file" or "hidden";
        if (!Shown.IsShown(isCovered ? field.Parent! : field))
        {
            throw new PageException($"The field {Quotes.Of(filling.Field)} is hidden on {screen.Address.AbsolutePath}.");
        }
    }

    private async Task SetAsync(Filling filling, List<(Node Node, string[] Values)> fields, CancellationToken ct)
    {
        var (field, values) = fields[0];
        if (field.InputType is "checkbox" or "radio")
        {
            foreach (var (box, sent) in fields.Where(each => each.Node.InputType == "checkbox" || each.Values.Length > 0))
            {
                await DoAsync(() => _ = sent.Length > 0 == (box["checked"] is null) ? input.Click(box) : default, filling, ct);
            }
        }
        else if (field.Name == "select")
        {
            var value = field["multiple"] is null ? values[0] : JsonSerializer.Serialize(values);
            await DoAsync(() => input.Enter(field, value), filling, ct);
            await DoAsync(() => input.Commit(), filling, ct);
        }
        else
        {
            await TypeAsync(filling, field, values[0], ct);
        }
    }

    private async Task TypeAsync(Filling filling, Node field, string text, CancellationToken ct)
    {
        var takesKeys = field.InputType is null or "text" or "search" or "password" or "email" or "url" or "tel" or "number";
        if (!takesKeys || text.Length is 0 or > LongestTyped || !Events.Reaches(field, OfTyping))
        {
            await DoAsync(() => input.Enter(field, text), filling, ct);
            return;
        }

        for (var end = 0; end < text.Length;)
        {
            var key = StringInfo.GetNextTextElement(text, end);
            end += key.Length;
            await DoAsync(() => input.Press(field, key == "\n" ? "Enter" : key, text[..end]), filling, ct);
        }

        if (field.Top != screen.Top)
        {
            throw new PageException($"The field {Quotes.Of(filling.Field)} has left {screen.Address.AbsolutePath} while it was filled.");
        }
    }

    private async Task ChooseAsync(Filling filling, Node field, CancellationToken ct)
    {
        HashSet<Node> others;
        lock (screen.Lock)
        {
            others = [.. Choices()];
        }

        foreach (var value in filling.Values)
        {
            Node? choice = null;
            await DoAsync(() => _ = Find() ? default : input.Click(field), filling, ct);
            if (!await screen.WaitAsync(Find, Patience, ct))
            {
                lock (screen.Lock)
                {
                    var texts = Quotes.List(Choices().Except(others).Select(Shown.Text), value);
                    throw new PageException($"The field {Quotes.Of(filling.Field)} on {screen.Address.AbsolutePath} can't be typed in, and "
                        + $"a click on it shows no choice {Quotes.Of(value)}. It has {texts}.");
                }
            }

            await DoAsync(() => input.Click(choice!), filling, ct);

            bool Find() => (choice = Choices().Except(others).LastOrDefault(IsWanted)) is not null;

            bool IsWanted(Node node) => Shown.Text(node).Equals(ShownText.Collapse(value), StringComparison.OrdinalIgnoreCase);
        }

        List<Node> Choices() => screen.Top.FindAll(node => Events.Handles(node, Events.OfPress) && Shown.IsShown(node));
    }

    private async Task UploadAsync(Filling filling, Node field, Upload file, CancellationToken ct)
    {
        // An InputFile makes itself known after its first render.
        if (field[Renderer.Reference] is not null && !await screen.WaitAsync(() => field[Scripts.FileReceiver] is not null, Patience, ct))
        {
            throw new PageException($"The field {Quotes.Of(filling.Field)} on {screen.Address.AbsolutePath} is no InputFile, so its "
                + "files need JavaScript, which Orca doesn't run.");
        }

        await (filling.HasMoreFiles ? SendAsync() : user.InStepAsync($"Upload {filling.Field}", SendAsync));

        Task SendAsync() => DoAsync(Notify, filling, ct);

        void Notify()
        {
            var files = screen.Files[field] = field["multiple"] is null ? [file] : [.. screen.Files.GetValueOrDefault(field, []), file];
            input.MarkFilled(field);
            var described = files.Select((each, index) => new
            {
                id = index + 1,
                lastModified = user.Context.Clock.GetUtcNow(),
                name = each.Name,
                size = each.Content.Length,
                contentType = each.ContentType,
            });
            if (!filling.HasMoreFiles && long.TryParse(field[Scripts.FileReceiver], CultureInfo.InvariantCulture, out var receiver))
            {
                circuit.Call(receiver, "NotifyChange", JsonSerializer.Serialize(new[] { described }));
            }
        }
    }

    private async Task DoAsync(Action act, Filling filling, CancellationToken ct)
    {
        lock (screen.Lock)
        {
            act();
        }

        if (!await screen.WaitAsync(() => circuit.IsIdle, user.Http.Timeout, ct))
        {
            var (what, page) = (filling.Field is "" ? "the last field" : Quotes.Of(filling.Field), screen.Address.AbsolutePath);
            throw new TimeoutException(FormattableString.Invariant(
                $"The server hasn't handled the input to {what} on {page} within {user.Http.Timeout.TotalSeconds} s."));
        }
    }
}
