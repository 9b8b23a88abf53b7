using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Sources;
using Orca.Packages;
using Orca.Tool.Output;

namespace Orca.Tool.Commands;

/// <summary><c>orca lock</c>: pins a plan to the exact contents of its package and its dependencies.</summary>
internal sealed class LockCommand : ToolCommand
{
    private readonly Argument<string> _plan = new("plan") { Description = "The plan file, which names the package." };

    public LockCommand()
        : base(
            "lock",
            "Writes a lock file beside a plan. The plan then always runs the same package contents, whatever the feeds offer later.",
            "orca lock orca.json",
            "orca lock nightly.json --feed ./packages")
    {
        Arguments.Add(_plan);
        this.AddOptions([.. RunOptions.Packages, RunOptions.Json]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (!RunSource.Read(parsed.GetValue(_plan)!).TryGet(out var source, out var problems))
        {
            return output.Problems(problems);
        }

        if (source.Kind != RunSourceKind.Plan)
        {
            return output.Problem(new($"Can't lock '{parsed.GetValue(_plan)}': it isn't a plan file.") { Advice = "Pass a plan file that names a package." });
        }

        var options = source.Apply(CommandHost.ReadPackageOptions(parsed));
        if (!(await new ConfiguredRun(options, TimeProvider.System).ReadPlanAsync(ct, writesLock: true).ConfigureAwait(false)).TryGet(out var plan, out problems))
        {
            return output.Problems(problems);
        }

        if (plan.Package is null)
        {
            return output.Problem(new($"Can't lock {source.Name}: the plan names no package.") { Advice = "Add \"package\": \"Acme.Shop.LoadTests@1.4.*\"." });
        }

        var file = PackageLockFile.Beside(source.Name);
        var text = $"Locked: {file}. Commit this file. Delete it to resolve the package again.";
        return output.Result(new(file), ToolJsonContext.Default.LockDocument, text);
    }
}
