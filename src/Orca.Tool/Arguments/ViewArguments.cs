using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.Hosting.Live;

namespace Orca.Tool.Arguments;

/// <summary>The options for a run's console output and report.</summary>
internal sealed class ViewArguments
{
    private readonly Option<string?> _out = new("--out", "-o") { Description = "The folder for reports; each run gets a subfolder. Default: orca-reports.", HelpName = "folder" };
    private readonly Option<bool> _quiet = new("--quiet") { Description = "Show only the verdict." };
    private readonly Option<bool> _open = new("--open") { Description = "Open the report at the end of the run." };
    private readonly Option<bool> _verbose = new("--verbose", "-v") { Description = "Show the log and, with --once, the headers and bodies of all requests." };

    public void AddTo(Command command)
    {
        command.Options.Add(_out);
        command.Options.Add(_quiet);
        command.Options.Add(_open);
        command.Options.Add(_verbose);
    }

    public LogLevel Level(ParseResult parsed) => parsed.GetValue(_verbose) ? LogLevel.Information : LogLevel.Warning;

    public bool Opens(ParseResult parsed) => parsed.GetValue(_open);

    public void Apply(ParseResult parsed, OrcaOptions options)
    {
        options.Verbose |= parsed.GetValue(_verbose);
        options.Out = parsed.GetValue(_out) ?? options.Out;
        options.Console = parsed.GetValue(_quiet) ? ConsoleOutput.Verdict : options.Console;
    }

    /// <summary>Shows the run in a live view if standard output is a terminal and nothing else was asked for. Call it before the host is built.</summary>
    public void AddLiveView(ParseResult parsed, IConfiguration configuration, OrcaLeaderBuilder leader)
    {
        if (!parsed.GetValue(_verbose))
        {
            // What leader and drones warn about is an event of the run, which the console shows anyway.
            leader.Services.AddLogging(logging => logging.AddFilter("Orca.Runs", LogLevel.Error));
        }

        if (!parsed.GetValue(_quiet))
        {
            LiveSink.AddTo(leader, configuration);
        }
    }
}
