using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Tool.Output;
using Orca.Tool.Recordings;
using Orca.Tool.Recordings.Browser;

namespace Orca.Tool.Commands;

/// <summary><c>orca record</c>: writes a load test from a visit in the browser.</summary>
internal sealed class RecordCommand : ToolCommand
{
    private static readonly CommandOption Har = new("--har", "file", "Also keep the recording. It contains your password and cookies.");
    private static readonly CommandOption Browser = new(
        "--browser", "program", "The Chrome, Edge, or Chromium to open. Default: the installed one.");

    private readonly Argument<string> _url = new("url") { Description = "The page on which the visit begins." };
    private readonly Argument<string> _file = NewCommand.CreateFileArgument();

    public RecordCommand()
        : base(
            "record",
            "Opens a browser, and writes what you do there as a load test in C#. Overwrites nothing.",
            "orca record https://localhost:5001/",
            "orca record https://localhost:5001/ order.cs --har order.har")
    {
        Arguments.Add(_url);
        Arguments.Add(_file);
        this.AddOptions([Har, Browser, .. Consent.Options, RunOptions.Target, .. RunOptions.Load]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(json: false);
        using var interruption = new Interruption(ct);
        if (!RecordedTest.ReadPlan(parsed).TryGet(out var plan, out var problems)
            || !Consent.Read(parsed, Questions.InTerminal).TryGet(out var consent, out problems)
            || !(await RecordAsync(parsed, interruption.Token)).TryGet(out var har, out problems))
        {
            return output.Problems(problems);
        }

        // Ctrl-C can end the visit. Another one ends the rehearsal.
        interruption.Renew();
        return await RecordedTest.CreateAsync(har, parsed.GetValue(_file)!, plan, consent, isOnlyCopy: true, interruption.Token);
    }

    private async Task<Outcome<byte[]>> RecordAsync(ParseResult parsed, CancellationToken ct)
    {
        var (url, file, harFile) = (parsed.GetValue(_url)!, parsed.GetValue(_file)!, parsed.Get(Har));
        if (!Uri.TryCreate(url, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
        {
            return new Problem($"'{Redaction.ForDisplayOfAddress(url)}' isn't an HTTP address.")
            {
                Advice = "Write it as https://localhost:5001/.",
            };
        }

        // Nobody should learn of a mistake only after the visit.
        if ((NewFile.CheckProgram(file) ?? (harFile is null ? null : NewFile.Check(harFile))) is { } unfit)
        {
            return unfit;
        }

        if (!InstalledBrowser.Find(parsed.Get(Browser)).TryGet(out var browser, out var problems)
            || !(await VisitRecorder.RecordAsync(browser, address, Opened, ct)).TryGet(out var har, out problems))
        {
            return problems;
        }

        if (harFile is not null && NewFile.WriteSecret(harFile, har) is { } unwritten)
        {
            new CommandOutput(json: false).Problem(unwritten);
        }

        return har;

        static void Opened() => Console.WriteLine("A browser is open. Use your application, then close the window.");
    }
}
