using System.CommandLine;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Packing;

namespace Orca.Tool.Packing;

/// <summary>The folder from which a program borrows the packages for <c>--elastic</c> and <c>--otlp</c>.</summary>
/// <remarks>
/// Orca.Elasticsearch only fits its own release, and Orca.OpenTelemetry its own major version. For any other program,
/// they come from its feeds.
/// </remarks>
internal sealed class LentPackages(DirectoryInfo? fetched) : IDisposable
{
    private static readonly string Store = OptionalPackage.Elasticsearch.Name;
    private static readonly LentPackages Own = new(fetched: null);

    /// <summary>Gets the value of <see cref="StartingTool.Variable"/>.</summary>
    public string StoreAssembly => Path.Combine(fetched?.FullName ?? AppContext.BaseDirectory, $"{Store}.dll");

    /// <summary>Chooses the packages for a C# file or a project that will get these arguments.</summary>
    public static async Task<Outcome<LentPackages>> ChooseAsync(string program, List<string> arguments, CancellationToken ct)
    {
        var configuration = ConfiguredValues.FromEnvironment();
        var parsed = new Command("load-test")
            .AddOptions([RunOptions.Elastic, RunOptions.Otlp, ProgramArguments.Help, .. RunOptions.Packages])
            .Parse(arguments, ProgramArguments.Syntax);
        var wantsStore = parsed.Has(RunOptions.Elastic) || !string.IsNullOrWhiteSpace(configuration["Elasticsearch:Url"]);
        var wantsExport = parsed.Has(RunOptions.Otlp);
        if (!(wantsStore || wantsExport) || parsed.Has(ProgramArguments.Help))
        {
            return Own;
        }

        var listed = await ProgramPackages.ReadAsync(program, ct).ConfigureAwait(false);
        if (!listed.TryGet(out var packages, out var problems))
        {
            return problems;
        }

        var release = packages.Release;
        var isOfThisMajor = release.Split('.')[0] == OrcaVersion.Number.Split('.')[0];
        (OptionalPackage Package, bool IsNeeded)[] wanted =
        [
            (OptionalPackage.Elasticsearch, wantsStore && release != OrcaVersion.Package),
            (OptionalPackage.OpenTelemetry, wantsExport && !isOfThisMajor),
        ];
        var missing = wanted.Where(one => one.IsNeeded && !packages.Versions.ContainsKey(one.Package.Name)).ToList();
        if (missing is [])
        {
            return Own;
        }

        var feeds = ConfiguredRun.GetPackageOptions(new()
        {
            NuGetConfigRoot = configuration[nameof(OrcaOptions.NuGetConfigRoot)] ?? Path.GetDirectoryName(Path.GetFullPath(program)),
            Cache = parsed.Get(RunOptions.Cache) ?? configuration[nameof(OrcaOptions.Cache)],
        });
        var configured = configuration.GetSection(nameof(OrcaOptions.Feeds)).GetChildren().Select(feed => feed.Value).OfType<string>();
        feeds = feeds with { ExtraFeeds = [.. configured, .. parsed.GetAll(RunOptions.Feed)] };
        List<string> lent = isOfThisMajor ? [.. Directory.GetFiles(AppContext.BaseDirectory, "*OpenTelemetry*.dll")] : [];
        foreach (var (package, _) in missing)
        {
            var installed = await package.FetchAsync(release, feeds, TimeProvider.System, ct).ConfigureAwait(false);
            if (!installed.TryGet(out var files, out problems))
            {
                var name = Path.GetFileName(program);
                return new Problem($"{name} uses Orca {release}, so it needs {package.Name} {release}. {problems[0].What}")
                {
                    Advice = $"Add --feed with a feed that has it, or let the test use Orca {OrcaVersion.Package}, like the tool.",
                };
            }

            lent.AddRange(files);
        }

        return Collect([.. lent]);
    }

    public void Dispose()
    {
        try
        {
            fetched?.Delete(recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // On Windows, a program that is still ending holds its files.
        }
    }

    private static Outcome<LentPackages> Collect(string[] files)
    {
        DirectoryInfo? folder = null;
        try
        {
            folder = Directory.CreateTempSubdirectory("orca-lent-");
            Array.ForEach(files, file => File.Copy(file, Path.Combine(folder.FullName, Path.GetFileName(file)), overwrite: true));
            return new LentPackages(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            folder?.Delete(recursive: true);
            return new Problem($"Orca can't copy the test's optional packages to {Path.GetTempPath()}: {e.Message}");
        }
    }
}
