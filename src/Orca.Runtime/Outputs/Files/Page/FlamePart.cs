using System.Text.Json;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Profiles;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes a flame graph as an element with its stacks, which the page's script draws.</summary>
internal static class FlamePart
{
    /// <summary>Writes a service's graph. It opens with the kind of time that a cause is about, as other waits follow from that.</summary>
    public static void Write(ServiceProfile profile, string? cause, Markup page)
    {
        var shown = cause switch { "cpu" => "ran", "lock" or "threads" or "database-lock" => "blocked", _ => "all" };
        var note = $"Each box is a method, below its caller, and as wide as its time for each {profile.Per}. "
            + "Running includes native code, and the wait for a CPU. An await includes the wait for a free thread.";
        Write($"Profile of {profile.Service}", note, [.. CallTree.Paths(profile.Calls)], baseline: null, page, shown);
        HtmlTable.Write(ProfileTables.Hottest([profile]) with { Title = $"Hottest paths of {profile.Service}" }, page);
    }

    /// <summary>Writes a graph. With a baseline, its colors show the difference.</summary>
    public static void Write(string title, string note, List<CallPath> paths, List<CallPath>? baseline, Markup page, string shown = "all")
    {
        var landmarks = HotPath.FindLandmarks(paths);
        var stacks = PageData.Compress(json =>
        {
            OrderedDictionary<ProfileFrame, int> frames = [];
            Write("stacks", paths, landmarks, frames, json);
            if (baseline is not null)
            {
                Write("baseline", baseline, landmarks, frames, json);
            }

            json.WriteStartArray("frames");
            foreach (var frame in frames.Keys)
            {
                json.WriteStartArray();
                json.WriteStringValue(frame.Name);
                json.WriteStringValue(frame.Line ?? frame.Package ?? "");
                json.WriteBooleanValue(frame.IsOwn);
                json.WriteEndArray();
            }

            json.WriteEndArray();
        });
        page.Add($"<div class=\"card\" data-key=\"{title}\"><h3>{title}</h3>");
        var data = new Trusted(stacks);
        page.Add($"<orca-flame data-kept data-name=\"{title}\" data-shown=\"{shown}\" data-stacks=\"{data}\"></orca-flame>");
        page.Add($"<noscript><p class=\"note\">The graph needs JavaScript.</p></noscript><p class=\"note\">{note}</p></div>");
    }

    // A stack is its kind of time, that time, all its frames, and those that remain when plumbing is folded.
    private static void Write(
        string name, List<CallPath> paths, HashSet<ProfileFrame> kept, OrderedDictionary<ProfileFrame, int> frames, Utf8JsonWriter json)
    {
        json.WriteStartArray(name);
        foreach (var path in paths)
        {
            json.WriteStartArray();
            json.WriteNumberValue((int)path.Spent);
            json.WriteNumberValue(path.Time);
            WriteFrames(path);
            WriteFrames(path.Outline(kept));
            json.WriteEndArray();
        }

        json.WriteEndArray();

        void WriteFrames(CallPath path)
        {
            json.WriteStartArray();
            foreach (var frame in path.Frames)
            {
                frames.TryAdd(frame, frames.Count);
                json.WriteNumberValue(frames[frame]);
            }

            json.WriteEndArray();
        }
    }
}
