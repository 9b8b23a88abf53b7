using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Rehearsing;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings;

/// <summary>Finds out whether a visit may be rehearsed, and as whom: from the options, or by asking in a terminal.</summary>
internal sealed class Consent(bool rehearses, bool allowsAll, List<Account> accounts, Questions? terminal)
{
    private static readonly CommandOption Rehearse = new(
        "--rehearse", null, $"Replay the recorded visit 2 to {Rehearsal.MostVisits} times, to find the values that need correlation. "
        + "Each replay stores data in the application again.");

    private static readonly CommandOption As = new(
        "--as", "file", "A CSV file of other accounts, with the columns name and password. The test and the rehearsal use them.");

    private static readonly CommandOption Yes = new(
        "--yes", null,
        "With --rehearse: don't ask if the visit deletes something, sends to another host, or writes to an ID that Orca isn't sure of.");

    public static CommandOption[] Options => [Rehearse, As, Yes];

    /// <summary>Gets the other accounts.</summary>
    public List<Account> Accounts => accounts;

    public static Outcome<Consent> Read(ParseResult parsed, Questions? terminal)
    {
        if (parsed.Has(Yes) && !parsed.Has(Rehearse))
        {
            return new Problem("'--yes' only answers the questions of a rehearsal.") { Advice = "Add --rehearse." };
        }

        const string Advice = "Write a line 'name,password', and then a line for each account.";
        try
        {
            var file = parsed.Get(As);
            List<Account> others = file is null ? [] : [.. new DataFile(file).ReadCsv(Read)];
            return file is not null && others is []
                ? new Problem($"{file} has no account.") { Advice = Advice }
                : new Consent(parsed.Has(Rehearse), parsed.Has(Yes), others, terminal);
        }
        catch (Exception e) when (e is DataFileException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new Problem(e.Message) { Advice = Advice };
        }

        static Account Read(CsvRow row) => new(row["name"].Trim(), row["password"]);
    }

    /// <summary>Returns whether to rehearse, after it has said what that repeats. If it should but can't, it returns why.</summary>
    public async Task<(bool Rehearses, Problem? Obstacle)> AskAsync(TracedVisit visit, string dataFolder, CancellationToken ct)
    {
        if (!rehearses && terminal is null)
        {
            return default;
        }

        if (FindLack(visit.Script, dataFolder) is { } lack)
        {
            return (false, rehearses ? lack : null);
        }

        var changes = visit.Journey.Steps.Where(step => step is { Request.Writes: true, Reopens: false })
            .Select(step => $"{step}").ToList();
        Console.WriteLine($"A rehearsal repeats your visit twice on {visit.Script.Plan.Target}, to find what changes, "
            + $"and at most {Rehearsal.MostVisits} times if responses differ.");
        Console.WriteLine(changes is [] ? "The visit only reads." : $"Each visit sends these again: {Sentences.List(changes)}.");
        if (Sentences.List(new Ownership(visit).ListOlder()) is not "" and var older)
        {
            Console.WriteLine($"With these IDs, a visit may change what existed before it: {older}.");
        }

        if (!rehearses && !await terminal!.ConfirmAsync("Rehearse it?", byDefault: true, ct))
        {
            return default;
        }

        foreach (var risk in FindRisks(visit).Where(_ => !allowsAll))
        {
            if (terminal is null)
            {
                return (false, new($"Orca didn't rehearse: {risk}") { Advice = "To allow that, add --yes." });
            }

            if (!await terminal.ConfirmAsync($"Careful: {risk} Continue?", byDefault: false, ct))
            {
                return default;
            }
        }

        await AskForAccountAsync(visit, ct);
        return (true, null);
    }

    /// <summary>Returns whether a rehearsal may send a value that could name somebody else's record.</summary>
    public async Task<bool> AllowsAsync(Hazard hazard, CancellationToken ct)
    {
        if (allowsAll && hazard.IsLikelyOwn)
        {
            Console.WriteLine($"Allowed by --yes: {hazard.Message}");
            return true;
        }

        return !allowsAll && terminal is not null
            && await terminal.ConfirmAsync($"Careful: {hazard.Message} Send it?", byDefault: false, ct);
    }

    /// <summary>Returns the hosts of the visit's requests. The test's target stands for the recorded one.</summary>
    public static List<Uri> HostsOf(TracedVisit visit) =>
    [
        .. visit.Journey.Steps.SelectMany(step => step.Hops).Select(hop => hop.Address)
            .Where(address => !address.HasOriginOf(visit.Journey.Target)).Prepend(visit.Script.Plan.Target!)
            .DistinctBy(address => address.Origin()),
    ];

    private static Problem? FindLack(TestScript script, string dataFolder)
    {
        var files = from file in script.Values.OfType<Computed>()
                    where file.Function == Function.DataFile && !File.Exists(Path.Join(dataFolder, file.Arguments[0].Key))
                    select $"the file {Path.Join(dataFolder, file.Arguments[0].Key)}";
        var secrets = script.Secrets.Where(name => OneUser.FindSecret(name) is null).Select(name => $"the variable Orca__Secrets__{name}");
        return Sentences.List(files.Concat(secrets)) is not "" and var lacking
            ? new($"Orca didn't rehearse: the test needs {lacking}.") { Advice = "Provide that, or leave out --rehearse." }
            : null;
    }

    private static IEnumerable<string> FindRisks(TracedVisit visit)
    {
        var journey = visit.Journey;
        if (Sentences.List(journey.Steps.Where(step => Deletions.IsOne(journey, step)).Select(step => $"{step}")) is not "" and var steps)
        {
            yield return $"the visit seems to delete something with {steps}.";
        }

        // The host of the log-in belongs to the recorded target, but perhaps not to another one.
        var isAsRecorded = visit.Script.Plan.Target!.HasOriginOf(journey.Target);
        var login = isAsRecorded ? journey.Account?.Login.Request.Address.Origin() : null;
        var others = HostsOf(visit).Skip(1).Select(host => host.Origin()).Where(origin => origin != login);
        if (Sentences.List(others) is not "" and var hosts)
        {
            yield return $"the visit also sends to {hosts}.";
        }
    }

    private async Task AskForAccountAsync(TracedVisit visit, CancellationToken ct)
    {
        if (!rehearses && accounts is [] && visit.Journey.Account is not null
            && await terminal!.ReadAsync("Another account finds more. Its name, or Enter for the same: ", ct) is { Length: > 0 } name)
        {
            accounts.Add(new(name, await terminal.ReadHiddenAsync("Its password: ", ct) ?? ""));
        }
    }
}

internal sealed record Account(string Name, string Password);

/// <summary>Asks a person. The end of the input is a no.</summary>
internal sealed class Questions(Func<string?> readLine, Func<string?> readHidden)
{
    /// <summary>Gets the questions of this process, or null if it has no terminal.</summary>
    public static Questions? InTerminal => Console.IsInputRedirected || Console.IsOutputRedirected ? null : new(Console.ReadLine, ReadKeys);

    public async Task<bool> ConfirmAsync(string question, bool byDefault, CancellationToken ct) =>
        await ReadAsync($"{question} {(byDefault ? "[Y/n]" : "[y/N]")} ", ct) is { } answer
        && (answer is "" ? byDefault : answer.ToUpperInvariant() is "Y" or "YES");

    public async Task<string?> ReadAsync(string prompt, CancellationToken ct) => (await AskAsync(prompt, readLine, ct))?.Trim();

    public Task<string?> ReadHiddenAsync(string prompt, CancellationToken ct) => AskAsync(prompt, readHidden, ct);

    // Reading the console can't be canceled, so Ctrl-C leaves that thread behind.
    private static Task<string?> AskAsync(string prompt, Func<string?> read, CancellationToken ct)
    {
        Console.Write(prompt);
        return Task.Run(read, ct).WaitAsync(ct);
    }

    private static string ReadKeys()
    {
        var text = "";
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            text = key.Key == ConsoleKey.Backspace ? text[..Math.Max(0, text.Length - 1)] : text + key.KeyChar;
        }

        Console.WriteLine();
        return text;
    }
}
