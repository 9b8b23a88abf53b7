using System.Collections.Immutable;
using System.Text;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the HTTP settings that say where connections begin and end, and how long they last.</summary>
internal static class NetworkReader
{
    private const int MaxItems = 1000;

    // unix(7): sun_path has 108 bytes on Linux and Windows, and 104 on macOS, with the closing zero.
    private const int MaxSocketPath = 103;

    public static ImmutableArray<string>? ReadResolve(PlanSection section, string key) =>
        ReadList(section, key, [' '], text => ResolvedHost.Parse(text) is not null, ResolvedHost.Advice);

    public static ImmutableArray<string>? ReadSources(PlanSection section, string key) =>
        ReadList(section, key, [' ', ','], text => ResolvedHost.ParseAddress(text) is not null, "Write IP addresses, such as 10.0.0.5.");

    public static ImmutableArray<string>? ReadRoutes(PlanSection section, string key) =>
        ReadList(section, key, [' '], RouteTable.IsTemplate, RouteTable.Advice);

    public static string? ReadSocket(PlanSection section, string key)
    {
        if (section.Text(key, PlanLimits.MaxTextLength) is not { } path)
        {
            return null;
        }

        // The drones may run on another system than the leader. With "..", a path could leave a folder that a drone allows.
        var isFull = path is ['/', ..] or [_, ':', '\\' or '/', ..] && !path.Split('/', '\\').Contains("..");
        if (isFull && Encoding.UTF8.GetByteCount(path) <= MaxSocketPath)
        {
            return path;
        }

        section.Problems.Add(
            section.PathOf(key),
            section.Node.Find(key)!.Source,
            $"'{Redaction.ForDisplay(path)}' can't be the path of a socket",
            $"Write a full path such as /run/shop.sock, without '..', and of at most {MaxSocketPath} bytes.");
        return null;
    }

    // On the command line, a list is easier without brackets and quotes.
    private static ImmutableArray<string>? ReadList(
        PlanSection section, string key, char[] separators, Func<string, bool> isValid, string advice)
    {
        if (section.Node.Find(key) is not { } value)
        {
            return null;
        }

        List<string> all = [];
        foreach (var (item, path) in value.IsScalar ? [(value, section.PathOf(key))] : section.Items(key, MaxItems))
        {
            var texts =
                section.ParseText(item, path, PlanLimits.MaxTextLength)?.Split(separators, StringSplitOptions.RemoveEmptyEntries) ?? [];
            if (Array.Find(texts, text => !isValid(text)) is { } wrong)
            {
                section.Problems.Add(path, item.Source, $"'{Redaction.ForDisplay(wrong)}' isn't valid here", advice);
            }

            all.AddRange(texts);
        }

        if (all.Count > MaxItems)
        {
            section.Problems.Add(section.PathOf(key), value.Source, $"{all.Count} items are more than the maximum of {MaxItems}");
        }

        return [.. all];
    }
}
