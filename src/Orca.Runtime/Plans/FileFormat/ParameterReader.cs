using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads parameters and flattens them to configuration keys, such as <c>users:0:name</c>.</summary>
internal sealed class ParameterReader
{
    private readonly PlanSection _section;
    private readonly Dictionary<string, PlanSource> _sources = new(StringComparer.OrdinalIgnoreCase);
    private readonly ImmutableSortedDictionary<string, ParameterValue>.Builder _values = ParameterValue.None.ToBuilder();

    private ParameterReader(PlanSection section) => _section = section;

    /// <summary>Reads the parameters of a plan or a scenario.</summary>
    public static ImmutableSortedDictionary<string, ParameterValue> Read(PlanSection owner)
    {
        if (owner.Section("parameters") is not { } section)
        {
            return ParameterValue.None;
        }

        var reader = new ParameterReader(section);
        reader.AddMembers(section.Node, "", section.Path);
        if (reader._values.Count > PlanLimits.MaxParameters)
        {
            section.Problems.Add(section.Path, section.Node.Source, $"{reader._values.Count} parameters are more than the maximum of {PlanLimits.MaxParameters}", "Put long data into a file in the test package.");
        }

        return reader._values.ToImmutable();
    }

    private void AddMembers(PlanNode node, string prefix, string path)
    {
        foreach (var (key, value) in node.Members)
        {
            var keyPath = PlanPath.Join(path, key);
            if (key.Split(':').All(NameRules.IsName))
            {
                AddValue(value, prefix + key, keyPath);
            }
            else
            {
                _section.Problems.Add(keyPath, value.Source, "This isn't a valid parameter name", NameRules.NameAdvice);
            }
        }
    }

    private void AddValue(PlanNode node, string key, string path)
    {
        switch (node.Kind)
        {
            case JsonValueKind.Object when node.Members is [{ Key: "secret", Value.Kind: JsonValueKind.String }]:
                if (_section.ParseText(node.Members[0].Value, PlanPath.Join(path, "secret"), PlanLimits.MaxNameLength) is { } secret)
                {
                    Add(key, new ParameterValue(null, secret), node.Source, path);
                }

                break;
            case JsonValueKind.Object:
                AddMembers(node, key + ":", path);
                break;
            case JsonValueKind.Array:
                for (var i = 0; i < node.Items.Count; i++)
                {
                    AddValue(node.Items[i], $"{key}:{i}", PlanPath.Item(path, i));
                }

                break;
            case JsonValueKind.Null:
                _section.AddWrongType(node, path, "a value", null);
                break;
            default:
                Add(key, new ParameterValue(node.Text), node.Source, path);
                break;
        }
    }

    private void Add(string key, ParameterValue value, PlanSource source, string path)
    {
        if (value.Text?.Length > PlanLimits.MaxTextLength)
        {
            var what = $"The text has {value.Text.Length} characters; the maximum is {PlanLimits.MaxTextLength}";
            _section.Problems.Add(path, source, what, "Put long data into a file in the test package.");
            return;
        }

        // Layers can write the same key differently: nested or with colons, in upper or lower case. The later layer wins.
        if (_sources.TryGetValue(key, out var other))
        {
            if (other.Order == source.Order)
            {
                _section.Problems.Add(path, source, $"The parameter '{Redaction.ForDisplay(key)}' is defined twice; parameter names ignore case", "Keep one of them.");
            }

            if (other.Order >= source.Order)
            {
                return;
            }

            _values.Remove(key);
        }

        _sources[key] = source;
        _values[key] = value;
    }
}
