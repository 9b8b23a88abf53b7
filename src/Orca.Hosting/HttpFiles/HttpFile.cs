using System.Collections.Immutable;
using System.Globalization;
using Orca.Execution.Requests;
using Orca.Plans;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads a .http file as Visual Studio, Rider, and VS Code write it. What Orca can't do is a problem with its line.</summary>
internal sealed class HttpFile(string file)
{
    public const int MaxRequests = 500;
    public const int MaxProblems = 100;

    public string FileName => file;

    /// <summary>Gets the names or numbers of the requests to send. Default: all.</summary>
    public IReadOnlyList<string> Only { get; init; } = [];

    /// <summary>Gets the file that each user sends at its start. Default: none.</summary>
    public string? Login { get; init; }

    /// <summary>Gets the files whose columns are variables. Default: none.</summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>Gets what translates response handlers. Default: they are rejected.</summary>
    public HandlerTranslator? Translator { get; init; }

    /// <summary>Reads the requests, or finds all their problems.</summary>
    /// <param name="environment">The name of the environment, or null.</param>
    /// <param name="parameters">Values that replace variables.</param>
    /// <param name="headers">Headers for all requests, in place of those with the same name.</param>
    public Outcome<RequestList> Read(string? environment, IReadOnlyDictionary<string, string> parameters, params HeaderTemplate[] headers)
    {
        try
        {
            var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
            var outside = new HttpEnvironment(folder, environment);
            var read = Read(outside, parameters, headers);
            if (read.Problems.IsEmpty || outside.Missed is not { } only)
            {
                return read;
            }

            read = Read(new HttpEnvironment(folder, only), parameters, headers);
            if (read.TryGet(out var list, out _))
            {
                list.Notes.Add($"Using '{PlainText.OneLine(only)}', the only environment of {Path.GetFileName(file)}.");
            }

            return read;
        }
        catch (FormatException e)
        {
            return new Problem(e.Message) { Where = file, File = file };
        }
    }

    private Outcome<RequestList> Read(
        HttpEnvironment environment, IReadOnlyDictionary<string, string> parameters, HeaderTemplate[] headers)
    {
        HttpDocument[] documents = Login is null ? [Open(file)] : [Open(Login), Open(file)];
        var main = documents[^1];
        List<HttpBlock> blocks = [.. documents.SelectMany(document => document.Requests)];
        HashSet<HttpBlock> wanted = [.. blocks.Where(block => block.Document != main), .. Choose([.. main.Requests])];

        // 1. A request only needs earlier ones, so reading from the end finds them all, and the values that they must keep.
        var data = new RequestData(Data);
        var variables = new HttpVariables(environment, parameters, data);
        Dictionary<HttpBlock, RequestTemplate> requests = [];
        for (var i = blocks.Count - 1; i >= 0; i--)
        {
            if (wanted.Contains(blocks[i]))
            {
                var earlier = new EarlierRequests(blocks[..i], blocks[i], wanted);
                requests[blocks[i]] = new RequestReader(blocks[i], variables.For(blocks[i], earlier), headers).Read();
            }
        }

        if (data.Fault is { } fault)
        {
            return new Problem(fault.Message);
        }

        // 2. The file's own requests go first, because the first one names the target.
        List<HttpBlock> sent = [.. blocks.Where(wanted.Contains).OrderBy(block => block.Document != main)];
        var list = new RequestList { Variables = variables.Texts };
        var encoding = new ColumnEncoding(data);
        foreach (var block in sent.Where(block => block.Problems.Count == 0))
        {
            var request = requests[block].ChangeParts(parts => parts.Select(Renumber)) with { IsLogin = block.Document != main };
            var encodesForm = !block.Switches.Contains("no-auto-encoding");
            block.Try(block.Lines[0].Number, () => list.Add(encoding.Apply(request, encodesForm), block.Connection));
        }

        // 3. Report what is wrong with those that are sent.
        variables.CheckUseOfDoubtful(isPartial: Only.Count > 0);
        var relevant = documents.SelectMany(document => document.Blocks).Where(block => Only.Count == 0 || wanted.Contains(block));
        if (ListProblems(relevant) is [_, ..] problems)
        {
            return problems;
        }

        list.Columns = data.Collect(list.Requests, isPartial: Only.Count > 0);
        return Only.Count == 0 && parameters.Keys.Except(variables.Used).FirstOrDefault() is { } unused
            ? throw new FormatException($"No request uses a variable '{unused}'. Correct the name after --param.")
            : list;

        RequestPart Renumber(RequestPart part) => part.Request is { } index ? part with { Request = sent.IndexOf(blocks[index]) } : part;
    }

    private HttpDocument Open(string path)
    {
        var document = new HttpDocument(path, Translator);
        var name = path == file ? "The file" : Path.GetFileName(path);
        return document.Requests.Count() switch
        {
            > MaxRequests => throw new FormatException($"{name} has more than {MaxRequests} requests. Split it."),
            0 when document.Blocks.TrueForAll(block => block.Problems.Count == 0) =>
                throw new FormatException($"{name} has no request. Write one such as 'GET https://localhost:5001/'."),
            _ => document,
        };
    }

    private IEnumerable<HttpBlock> Choose(List<HttpBlock> requests) => Only.Count == 0 ? requests : Only.SelectMany(choice =>
    {
        var named = requests.FindAll(block => choice.Length > 0
            && new[] { block.Name, block.Title }.Contains(choice, StringComparer.OrdinalIgnoreCase));
        if (named.Count > 0)
        {
            return named;
        }

        if (int.TryParse(choice.TrimStart('#'), CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= requests.Count)
        {
            return [requests[number - 1]];
        }

        var names = requests.Select(block => block.Name).Where(name => name.Length is > 0 and <= PlanLimits.MaxNameLength);
        var advice = NearestName.Find(choice, names) is { } near
            ? $"Did you mean '{near}'?"
            : $"Write the title after ###, the name after @name, or a number from 1 to {requests.Count}.";
        throw new FormatException($"'--only {choice}' names no request. {advice}");
    });

    // One cause, such as a variable without a value, is named where it first shows.
    private static ImmutableArray<Problem> ListProblems(IEnumerable<HttpBlock> blocks) =>
    [
        .. blocks.SelectMany(block => block.Problems.OrderBy(problem => problem.Line))
            .DistinctBy(problem => (problem.What, problem.What.StartsWith("'{{", StringComparison.Ordinal) ? 0 : problem.Line))
            .Take(MaxProblems),
    ];
}
