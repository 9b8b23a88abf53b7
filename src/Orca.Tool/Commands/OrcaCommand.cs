using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary>Builds and runs the command line. A mistake in it is reported on standard error and ends with exit code 2.</summary>
internal static class OrcaCommand
{
    public static RootCommand Build()
    {
        var root = new RootCommand
        {
            new RunCommand(),
            new CompareCommand(),
            new LeaksCommand(),
            new FindCommand(),
            new NewCommand(),
            new RecordCommand(),
            new ValidateCommand(),
            new ListCommand(),
            new LockCommand(),
            new ReportCommand(),
            new HistoryCommand(),
            new DashboardCommand(),
            new DroneCommand(),
            new WatchCommand(),
            new LeaderCommand(),
            new DronesCommand(),
            new RunsCommand(),
            new LoadCommand(),
            new StopCommand(),
            new ResumeCommand(),
            ElasticCommand.CreateGroup(),
        };
        root.Options.OfType<HelpOption>().Single().Action = new ExampleHelp();
        return root;
    }

    /// <summary>Parses a command line. <c>@file</c> stands for the arguments in a file, except after <c>--body</c>.</summary>
    public static ParseResult Parse(IReadOnlyList<string> args)
    {
        List<string> joined = [];
        for (var i = 0; i < args.Count; i++)
        {
            joined.Add(args[i] == "--body" && args.ElementAtOrDefault(i + 1) is ['@', ..] ? $"--body={args[++i]}" : args[i]);
        }

        return Build().Parse(joined);
    }

    public static async Task<int> InvokeAsync(string[] args, CancellationToken ct)
    {
        var ordered = MoveSourceFirst(args);
        if (CheckoutComparison.Find(ordered) is { } checkouts)
        {
            return await checkouts.RunAsync(ct).ConfigureAwait(false);
        }

        if (ProgramCommand.Find(ordered) is { } program)
        {
            return await ProgramCommand.RunAsync(program, ordered, ct).ConfigureAwait(false);
        }

        var parsed = Parse(args.Length == 0 ? ["--help"] : args);
        // What follows an unknown option or command belongs to it.
        var unknown = parsed.UnmatchedTokens.Where(token => token.StartsWith('-')).Concat(FindMisreadOptions(parsed.CommandResult)).ToList();
        var problems = (unknown.Count > 0 ? unknown : parsed.UnmatchedTokens.Take(1)).Select(token => Unknown(parsed.CommandResult.Command, token.StartsWith('-') ? token.Split('=')[0] : token))
            .Concat(parsed.UnmatchedTokens.Count > 0 ? [] : parsed.Errors.Select(Describe)).ToList();
        problems = parsed.FindSplitValue() is { } split ? [split] : problems;
        if (problems.Count > 0 && parsed.Action is not ExampleHelp)
        {
            var all = parsed.CommandResult.Command is ExampleCommand { CommonOptions.Count: > 0 } ? " all" : "";
            var help = $"'{GetFullName(parsed.CommandResult.Command)} --help{all}' lists the options and shows examples.";
            return new CommandOutput(args.Contains(RunOptions.Json.Name)).Problems([.. problems.Select(problem => problem.Advice is null ? problem with { Advice = help } : problem)]);
        }

        if (parsed.Action is not ExampleHelp && await WebProcess.RunIfNeededAsync(parsed, args, ct).ConfigureAwait(false) is { } exitCode)
        {
            return exitCode;
        }

        // The host handles Ctrl-C and lets the run drain. Without a host, Ctrl-C ends the process.
        return await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false }, ct).ConfigureAwait(false);
    }

    // A program is recognized as the first argument, but options can come before it: orca run --drones 3 load.cs.
    private static string[] MoveSourceFirst(string[] args)
    {
        if (args is not ["run" or ExperimentOptions.Find or ExperimentOptions.Leaks, ['-', ..], ..] || ExampleHelp.AsksForAll(args))
        {
            return args;
        }

        var parsed = Parse(args);
        return parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens).FirstOrDefault() is { Value: not ['-', ..] } source
            ? [args[0], source.Value, .. parsed.Tokens.Skip(1).Where(token => !ReferenceEquals(token, source)).Select(GetLongName)]
            : args;

        // A program doesn't know short names such as -d.
        string GetLongName(Token token) => parsed.CommandResult.Command.Options.FirstOrDefault(option => token.Type == TokenType.Option && option.Aliases.Contains(token.Value))?.Name ?? token.Value;
    }

    // The parser takes a misspelled option for an argument if the command has one left.
    private static IEnumerable<string> FindMisreadOptions(CommandResult command) =>
        from argument in command.Children.OfType<ArgumentResult>()
        from token in argument.Tokens
        where token.Value.Length > 1 && token.Value[0] == '-'
        select token.Value;

    private static Problem Unknown(Command command, string token)
    {
        var isOption = token.StartsWith('-');
        var known = isOption ? command.Options.SelectMany(option => option.Aliases.Prepend(option.Name)) : command.Subcommands.Select(subcommand => subcommand.Name);
        var kind = command.Subcommands.Count > 0 ? "command" : "argument";
        var advice = OptionAdvice.For(token, known);
        return new($"'{GetFullName(command)}' has no {(isOption ? "option" : kind)} '{token}'.") { Advice = advice };
    }

    // The parser's own message names a type of .NET.
    private static Problem Describe(ParseError error)
    {
        if (!error.Message.Contains("expected type", StringComparison.Ordinal) || (error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult) is not { } option)
        {
            return new(error.Message);
        }

        return new($"'{option.Option.Name} {string.Join(' ', option.Tokens.Select(token => token.Value))}' isn't a whole number.");
    }

    public static string GetFullName(Symbol command) =>
        command is RootCommand ? "orca" : $"{GetFullName(command.Parents.First())} {command.Name}";
}
