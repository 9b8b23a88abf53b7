using Orca.Hosting.Services;
using Orca.Hosting.Watchers;

namespace Orca.Hosting.Experiments;

/// <summary>Finds the changed methods that no run of a comparison has called.</summary>
/// <param name="builds">Both sides, and their difference.</param>
/// <param name="diagnostics">Reads the methods of a process.</param>
/// <param name="options">Where to get that package.</param>
/// <param name="isExact">Whether the JIT inlines nothing.</param>
internal sealed class ChangeCoverage(ComparedBuilds builds, DiagnosticsPackage diagnostics, OrcaOptions options, bool isExact)
{
    private const int MostNames = 10;

    private readonly HashSet<MethodId> _ran = [];
    private ChangedMethod[]? _changed;
    private Problem? _problem;

    /// <summary>Gets the changed methods that never ran, with their lines, or null if they weren't read.</summary>
    public List<string>? Untested => _changed?.Where(method => !_ran.Contains(method.Id)).Select(method => method.Place).ToList();

    /// <summary>Adds the methods that a process of the new build has run.</summary>
    public async Task ReadAsync(int processId, CancellationToken ct)
    {
        if (builds.Changes.Count == 0 || _changed?.Length == _ran.Count || _problem is not null || ct.IsCancellationRequested)
        {
            return;
        }

        var folder = Path.GetDirectoryName(builds.Candidate.Program.Assembly)!;
        if (!(await diagnostics.LoadAsync(options, ct).ConfigureAwait(false)).TryGet(out var package, out var problems)
            || !(await package.FindChangedMethodsAsync(processId, folder, builds.Changes, ct).ConfigureAwait(false))
                .TryGet(out _changed, out problems))
        {
            _problem = problems[0];
            return;
        }

        _ran.UnionWith(_changed.Where(method => method.HasRun).Select(method => method.Id));
    }

    /// <summary>Returns a sentence for the result, or null if no method is known to have changed.</summary>
    public string? Describe()
    {
        if (_problem is not null)
        {
            return $"Orca can't tell which changed methods ran. {_problem}";
        }

        if (_changed is not { Length: > 0 and var count })
        {
            return null;
        }

        var missed = Untested!;
        if (missed.Count == 0)
        {
            return count == 1 ? "The test ran the only changed method." : $"The test ran each of the {count} changed methods.";
        }

        var which = count == 1 ? "the only changed method" : $"{missed.Count} of the {count} changed methods";
        var more = missed.Count > MostNames ? $", and {missed.Count - MostNames} more" : "";
        var list = $"{which}: {string.Join(", ", missed.Take(MostNames))}{more}.";
        return isExact ? $"The test never ran {list}" : $"The JIT has inlined, or the test never ran, {list} --count-work tells which.";
    }
}
