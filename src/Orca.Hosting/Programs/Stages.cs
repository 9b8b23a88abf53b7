using System.Collections;
using System.Runtime.CompilerServices;
using Orca.Plans;

namespace Orca;

/// <summary>A scenario's load: one stage, several in brackets, or a weight in the workload.</summary>
[CollectionBuilder(typeof(Stages), nameof(Create))]
public readonly struct Stages : IEnumerable<LoadStage>
{
    private readonly LoadStage[] _stages;

    private Stages(LoadStage[] stages) => _stages = stages;

    internal ScenarioWeight? Weight { get; private init; }

    /// <summary>Creates a load of several stages.</summary>
    public static Stages Create(ReadOnlySpan<LoadStage> stages) => new(stages.ToArray());

    /// <summary>Creates a load of one stage.</summary>
    public static implicit operator Stages(LoadStage stage) => new([stage]);

    /// <summary>Creates a load that is a share of the workload.</summary>
    public static implicit operator Stages(ScenarioWeight weight) => new([]) { Weight = weight };

    /// <summary>Creates a load of the stages in an array.</summary>
    public static implicit operator Stages(LoadStage[] stages) => Create(stages);

    /// <summary>Creates a load of the stages in a list.</summary>
    public static implicit operator Stages(List<LoadStage> stages) => new([.. stages]);

    /// <inheritdoc/>
    public IEnumerator<LoadStage> GetEnumerator() => ((IEnumerable<LoadStage>)(_stages ?? [])).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
