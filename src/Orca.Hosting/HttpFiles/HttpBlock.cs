using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>The lines of a .http file between two separators: at most one request, with what belongs to it.</summary>
internal sealed class HttpBlock(HttpDocument document, string title)
{
    private const int MaxProblems = 20;

    public HttpDocument Document => document;

    public string Title { get; } = title;

    public string Name { get; set; } = title;

    /// <summary>Gets the lines of the request, without comments, variables, and scripts.</summary>
    public List<HttpLine> Lines { get; } = [];

    /// <summary>Gets the names of the variables that it defines.</summary>
    public List<HttpLine> Variables { get; } = [];

    /// <summary>Gets the names of the variables that an editor asks for.</summary>
    public HashSet<string> Prompts { get; } = [];

    /// <summary>Gets the variables that a script above the request sets for it.</summary>
    public Dictionary<string, string> Constants { get; } = [];

    /// <summary>Gets its directives without a value, such as <c>no-redirect</c>.</summary>
    public HashSet<string> Switches { get; } = new(StringComparer.OrdinalIgnoreCase);

    public TimeSpan? Timeout { get; set; }

    public RequestConnection Connection { get; } = new();

    public List<HandlerAction> Handler { get; } = [];

    /// <summary>Gets the names that its handlers set, each with whether they set it for every response.</summary>
    public Dictionary<string, bool> Sets { get; } = [];

    /// <summary>Gets the names that its handlers can clear.</summary>
    public HashSet<string> Clears { get; } = [];

    public List<Problem> Problems { get; } = [];

    public void Refuse(int line, string message) => Refuse(new(message) { File = document.File, Line = line });

    public void Refuse(Problem problem)
    {
        if (Problems.Count < MaxProblems)
        {
            Problems.Add(problem);
        }
    }

    /// <summary>Reads something on a line. A <see cref="FormatException"/> becomes a problem, so that the rest is still checked.</summary>
    public void Try(int line, Action read)
    {
        try
        {
            if (Problems.Count < MaxProblems)
            {
                read();
            }
        }
        catch (FormatException e)
        {
            Refuse(line, e.Message);
        }
    }
}

/// <summary>A text of a .http file, with the number of its line.</summary>
internal readonly record struct HttpLine(int Number, string Text);
