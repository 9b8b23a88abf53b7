using Microsoft.Extensions.Options;
using Orca.Dashboard.Access;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Leaders;
using Orca.Hosting.Packing;
using Orca.Hosting.Sources;
using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Dashboard.Starting;

/// <summary>Turns a form into options, and prepares its run as <c>orca validate</c> does. It runs no code of a package.</summary>
internal sealed class FormPreparer(
    IOptionsFactory<OrcaOptions> defaults,
    SwarmWatch swarm,
    TimeProvider clock,
    UrlReader? readUrl = null,
    HandlerTranslator? translator = null)
{
    public bool TakesUrls => readUrl is not null;

    /// <summary>Gets the rules for a run's package and target. On a swarm, the accounts are the drones', and so is the decision.</summary>
    public StartPolicy GetPolicy(OrcaOptions options) => options.Allowed with { LendsAccount = options.LendAccount || swarm.IsSwarm };

    /// <summary>Begins a check with the host's options and the form's, and with the problems of single fields.</summary>
    public StartCheck Read(StartForm form, TestSource source)
    {
        var check = new StartCheck(defaults.Create(Options.DefaultName)) { Source = source };
        var options = check.Options;
        (options.Plan, options.Version) = (null, form.Version);
        options.Package = source.File?.Package ?? (form.IsUrl ? BuiltInPackage.Id : form.Package);
        foreach (var (field, option, value) in form.GetOptions(swarm.IsSwarm))
        {
            if (option.Check?.Invoke(value) is { } fault)
            {
                check.Problems.Add(new(field, $"'{Redaction.ForDisplay(value)}' {fault}"));
            }
            else
            {
                option.Apply!(options, value);
            }
        }

        Reject("version", form.File.Length > 0 && form.Version.Length > 0 ? "A file has no version. Leave this empty." : null);
        Reject("version", form.IsUrl && form.Version.Length > 0 ? "A URL has no version. Leave this empty." : null);

        // The name becomes part of a path.
        Reject("environment", form.IsUrl && form.Environment.Length > 0 ? "A URL has no environment. Leave this empty."
            : form.Environment.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.' or EnvironmentNames.Separator) ? null
            : "Use only letters, digits, '.', '-', and '_'. Separate several environments with commas.");
        return check;

        void Reject(string field, string? why) => check.Problems.AddRange(why is null ? [] : (Note[])[new(field, why)]);
    }

    /// <summary>Prepares a variant of a form whose fields were valid.</summary>
    public Task<Outcome<PreparedRun>> PrepareAsync(StartForm form, TestSource source, CancellationToken ct) =>
        PrepareAsync(form, Read(form, source), ct);

    public async Task<Outcome<PreparedRun>> PrepareAsync(StartForm form, StartCheck check, CancellationToken ct)
    {
        var options = check.Options;
        int? drones = swarm.IsSwarm ? null : options.Drones;
        if (form.IsUrl)
        {
            return readUrl!(form.Package).TryGet(out var url, out var invalid)
                ? await url.PrepareAsync(options, drones, clock, ct)
                : invalid;
        }

        if (check.Source.File is { IsProgram: false } file)
        {
            return await PrepareRequestsAsync(form, file, check, drones, ct);
        }

        if (check.Source.Packed is { } packed)
        {
            // A file of the build can have changed the ID.
            if (GetPolicy(options).Refuse(packed.Id) is { } refusal)
            {
                return new Problem(refusal.What);
            }

            (options.Package, options.Version, options.SendPackages) = (packed.Id, packed.Version, swarm.IsSwarm);
            options.Feeds.Insert(0, packed.Feed);
        }

        return await new ConfiguredRun(options, clock).PrepareAsync(drones, ct);
    }

    private async Task<Outcome<PreparedRun>> PrepareRequestsAsync(
        StartForm form, TestFile file, StartCheck check, int? drones, CancellationToken ct)
    {
        var options = check.Options;
        var parameters = form.GetOptions(swarm.IsSwarm).Where(given => given.Option == RunOptions.Param).Select(given => given.Value);
        var environment = ConfiguredRun.NullIfBlank(options.Environment);
        var reader = new HttpFile(file.Path) { Translator = translator };

        // The run will have a separate process, which large files don't reach.
        options.Isolation ??= TestIsolation.Process;
        if (!RequestRun.ReadFile(reader, environment, parameters).TryGet(out var requests, out var invalid)
            || !(await requests.PrepareAsync(options, drones, clock, ct)).TryGet(out var run, out invalid))
        {
            return invalid;
        }

        check.Warnings.AddRange(requests.List.Notes.Select(note => new Note(null, note)));
        check.Variables = requests.List.Variables;

        // The drones of a swarm don't know the dashboard's rules.
        var refusals = requests.List.OtherServers.Select(server => GetPolicy(options).Refuse(run.Plan with { Target = server })?.What);
        return refusals.OfType<string>().FirstOrDefault() is { } refusal ? new Problem(refusal) : run;
    }
}

/// <summary>What a form runs, if that is no package and no URL.</summary>
/// <param name="File">The chosen file, if it is among those on offer.</param>
/// <param name="Packed">The package of a program, once it is packed.</param>
internal sealed record TestSource(TestFile? File = null, PackedProject? Packed = null);

/// <summary>Creates the test that requests a URL. Only the orca command has it.</summary>
internal delegate Outcome<ITestSource> UrlReader(string url);
