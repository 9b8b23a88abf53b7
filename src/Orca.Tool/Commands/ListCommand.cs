using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Sources;
using Orca.Outputs.Views;
using Orca.Tool.Output;
using Orca.Tool.Translating;

namespace Orca.Tool.Commands;

/// <summary><c>orca list</c>: lists the tests in a package.</summary>
internal sealed class ListCommand : ToolCommand
{
    private readonly Argument<string> _source = RunSource.CreateArgument();

    public ListCommand()
        : base(
            "list",
            "Lists the tests of a package or project without running its code.",
            "orca list .",
            "orca list Acme.Shop.LoadTests@1.4.* --feed ./packages --json")
    {
        Arguments.Add(_source);
        this.AddOptions([.. RunOptions.Packages, RunOptions.Json]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (!RunSource.Read(parsed.GetValue(_source)!, parsed, HandlerReader.Read).TryGet(out var source, out var problems)
            || !(await source.PackAsync(isRelease: false, ct).ConfigureAwait(false)).TryGet(out source, out problems))
        {
            return output.Problems(problems);
        }

        if (source.Kind == RunSourceKind.Plan || source.Requests is not null)
        {
            return output.Problem(new($"'{source.Name}' is {(source.Requests is null ? "a plan" : "a list of requests")}, not a package, so it contains no tests.") { Advice = "Name the package or its project." });
        }

        var options = source.Apply(CommandHost.ReadPackageOptions(parsed));
        if (!(await new ConfiguredRun(options, TimeProvider.System).ListTestsAsync(ct).ConfigureAwait(false)).TryGet(out var tests, out problems))
        {
            return output.Problems(problems);
        }

        var table = Table.Of("Tests", tests,
            [new("test", test => test.Name), new("class", test => test.TypeName), new("description", test => test.Description ?? "")]);
        return output.Result(
            [.. tests.Select(test => new TestDocument(test.Name, test.TypeName, test.Assembly, test.Description))],
            ToolJsonContext.Default.IReadOnlyListTestDocument,
            CommandOutput.Format(table));
    }
}
