using System.Collections.Immutable;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Experiments;

namespace Orca;

/// <content>The service that Orca starts as the target.</content>
public sealed partial class LoadTest
{
    private ServiceSettings? _service;

    /// <summary>Builds and starts a service on this machine, makes it the target, and ends it after the test.</summary>
    /// <remarks>The setup runs after each start, and the teardown before each end. With <c>--target</c>, nothing is started.</remarks>
    /// <param name="path">
    /// A project, its folder, a C# file, or a built program. It is relative to a test in one file, and otherwise to the current folder.
    /// </param>
    /// <param name="prepare">A shell command to run before each start, such as one that resets a database. Default: none.</param>
    /// <param name="ready">A path that must respond without an error, such as <c>/health</c>. Default: any response but 503.</param>
    /// <param name="timeout">How long the service may take from its start until it responds, up to 1 hour. Default: 1 minute.</param>
    /// <param name="environment">Further environment variables for the service and for the command. Default: none.</param>
    public LoadTest Service(
        string path,
        string? prepare = null,
        string? ready = null,
        TimeSpan? timeout = null,
        IReadOnlyDictionary<string, string>? environment = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        _service = new(Path.Combine(Path.GetDirectoryName(EntryPointFile) ?? "", path))
        {
            Prepare = prepare,
            ReadyPath = ready,
            Timeout = timeout ?? ServiceSettings.DefaultTimeout,
            Variables = environment?.ToImmutableDictionary() ?? [],
        };
        if (!ServiceSettings.IsValidTimeout(_service.Timeout) || !ServiceSettings.IsValidReadyPath(ready ?? ""))
        {
            _problems.Add(new("'Service' takes a timeout of more than 0 and at most 1 hour, and for 'ready' a path such as /health."));
        }

        return this;
    }

    private Problem? CheckService()
    {
        var parsed = _arguments?.Parse();
        if (ServiceOptions.Read(parsed, _service) is not null)
        {
            return _http.Transport is null ? null : new("'HttpTransport' sends nothing to a service: use only one of them.");
        }

        if (_experiment is ComparisonExperiment { HasAddress: false } && parsed?.Has(ExperimentOptions.Against) != true)
        {
            return new("'Against' takes an address such as http://localhost:5001/.") { Advice = "For a git revision, call 'Service'." };
        }

        // The host checks these too, but only after the setup.
        return parsed is null
            ? null
            : ExperimentOptions.Check(parsed, _experiment, startsService: false) ?? ServiceOptions.Check(parsed, null);
    }
}
