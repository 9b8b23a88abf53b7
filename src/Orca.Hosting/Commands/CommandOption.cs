using System.CommandLine;
using System.CommandLine.Parsing;

namespace Orca.Hosting.Commands;

/// <summary>An option of a command line: how it is written, checked, and applied. If it is repeated, each value is applied in turn.</summary>
/// <param name="Names">The name and its aliases, with spaces between.</param>
/// <param name="Value">What the help calls its value, or null for a switch.</param>
/// <param name="Help">Its description.</param>
/// <param name="Apply">Sets a checked value in the options of a host.</param>
internal sealed record CommandOption(string Names, string? Value, string Help, Action<OrcaOptions, string>? Apply = null)
{
    public string Name { get; } = Names.Split(' ')[0];

    /// <summary>Gets a function that returns what is wrong with a value, as the rest of a sentence that begins with it, or null.</summary>
    public Func<string, string?>? Check { get; init; }

    /// <summary>Gets whether messages leave out the value, because it may contain a password. Of a pair, they show the name.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>Gets a function that turns the values of a repeated option into the only one that is applied. Default: none.</summary>
    public Func<IEnumerable<string>, string>? Merge { get; init; }

    /// <summary>Reads a value that was checked.</summary>
    public static T Read<T>(string text)
        where T : IParsable<T> => ValueText.TryParse<T>(text, out var value, out var fault) ? value : throw new FormatException(fault);

    public static Func<string, string?> Between(int least, int most, string fault) => text => ValueText.TryParse(text, out int number, out _) && number >= least && number <= most ? null : fault;

    /// <summary>Creates the option for one command. The parser's objects belong to their command, so they can't be shared.</summary>
    public Option Create() => Value is null
        ? new Defined<bool>(this) { Description = Help }
        : new Defined<string[]>(this) { Description = Help, HelpName = Value, Arity = ArgumentArity.ZeroOrMore, Validators = { Validate } };

    public static CommandOption? Of(Option option) => (option as Defined<bool>)?.Definition ?? (option as Defined<string[]>)?.Definition;

    private void Validate(OptionResult result)
    {
        if (result.Tokens.Count < result.IdentifierTokenCount || result.Tokens.Any(token => token.Value.StartsWith("--", StringComparison.Ordinal) && !token.Value.Contains('\n')))
        {
            result.AddError($"'{Name}' has no value.");
            return;
        }

        foreach (var token in result.Tokens)
        {
            if (Check?.Invoke(token.Value) is { } fault)
            {
                result.AddError($"'{Name}{Show(token.Value)}' {fault}");
            }
        }
    }

    private string Show(string text)
    {
        var name = string.Concat(text.TakeWhile(c => char.IsLetterOrDigit(c) || "._-[]".Contains(c)));
        return !IsPrivate ? $" {text}" : Value?.Contains('=') == true ? $" {name}{(name == text ? "" : "…")}" : "";
    }

    private sealed class Defined<T>(CommandOption definition) : Option<T>(definition.Name, definition.Names.Split(' ')[1..])
    {
        public CommandOption Definition => definition;
    }
}

/// <summary>Adds options to a command, and reads their values. An option that a command doesn't have counts as not given.</summary>
internal static class CommandOptionExtensions
{
    public static Command AddOptions(this Command command, params IEnumerable<CommandOption> options)
    {
        foreach (var option in options)
        {
            command.Options.Add(option.Create());
        }

        return command;
    }

    public static IEnumerable<string> GetAll(this ParseResult parsed, CommandOption option) => parsed.CommandResult.Children.OfType<OptionResult>()
        .Where(result => !result.Implicit && ReferenceEquals(CommandOption.Of(result.Option), option))
        .SelectMany(result => option.Value is not null ? result.Tokens.Select(token => token.Value) : result.Tokens is [.., { Value: ['f' or 'F', ..] }] ? [] : ["true"]);

    public static string? Get(this ParseResult parsed, CommandOption option) => parsed.GetMerged(option).LastOrDefault();

    public static bool Has(this ParseResult parsed, CommandOption option) => parsed.GetAll(option).Any();

    /// <summary>Returns whether a switch is given with the value <c>false</c>.</summary>
    public static bool IsOff(this ParseResult parsed, CommandOption option) => !parsed.Has(option)
        && parsed.CommandResult.Children.OfType<OptionResult>()
            .Any(result => !result.Implicit && CommandOption.Of(result.Option) == option);

    /// <summary>Finds a private value that the shell split at a space. Other messages would show its second half.</summary>
    public static Problem? FindSplitValue(this ParseResult parsed)
    {
        var hasStray = parsed.UnmatchedTokens.Count > 0 && !parsed.UnmatchedTokens.Any(token => token.StartsWith("--", StringComparison.Ordinal));
        var options = parsed.CommandResult.Command.Options.Select(CommandOption.Of).OfType<CommandOption>().Where(option => option.IsPrivate).ToList();
        foreach (var (name, value, next) in parsed.Tokens.Zip(parsed.Tokens.Skip(1), parsed.Tokens.Skip(2)))
        {
            if (next.Type == TokenType.Argument && options.Find(option => option.Names.Split(' ').Contains(name.Value)) is { } split
                && (hasStray || (value.Value is [.. var key, ':'] && Credentials.IsName(key))))
            {
                return new($"'{split.Name}' takes one value, but more follow it.") { Advice = $"Write it in quotes, as {split.Name} \"{split.Value}\"." };
            }
        }

        return null;
    }

    /// <summary>Sets all valid values, in the order in which the command lists its options.</summary>
    public static OrcaOptions Apply(this ParseResult parsed, OrcaOptions options)
    {
        foreach (var option in parsed.CommandResult.Command.Options.Select(CommandOption.Of).OfType<CommandOption>())
        {
            foreach (var value in parsed.GetMerged(option).Where(value => option.Check?.Invoke(value) is null))
            {
                option.Apply?.Invoke(options, value);
            }
        }

        return options;
    }

    private static IEnumerable<string> GetMerged(this ParseResult parsed, CommandOption option) =>
        option.Merge is { } merge && parsed.Has(option) ? [merge(parsed.GetAll(option))] : parsed.GetAll(option);
}
