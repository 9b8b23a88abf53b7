using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Tests.Diagnostics.Rules;

/// <summary>A stored run, with the patterns for the kind and the text of its right answer. See bench/README.md.</summary>
internal sealed record RealRun(string Name, string Kind, string Text, StoredRun Stored)
{
    // The processors that strangers take on a busy machine.
    private const double Busy = 0.5;

    /// <summary>Gets whether it is in the half that may be used to tune the rules. The other half only scores them.</summary>
    public bool IsForTuning => SHA256.HashData(Encoding.UTF8.GetBytes(Name))[0] % 2 == 0;

    public bool IsHealthy => Kind == "none";

    public bool WasBusy => Mean(Signal.OthersCpu) - Mean(Signal.OrcaCpu) - Mean(Signal.DatabaseCpu) >= Busy;

    public static List<RealRun> ReadAll(string folder) =>
    [
        .. File.ReadLines(Path.Combine(folder, "answers.tsv")).Order(StringComparer.Ordinal).Select(line => line.Split('\t'))
            .AsParallel().AsOrdered()
            .Select(line => new RealRun(line[0], line[1], line[2], Read(Path.Combine(folder, line[0] + StoredRun.Extension)))),
    ];

    public static StoredRun Read(string path)
    {
        using var file = new BrotliStream(File.OpenRead(path), CompressionMode.Decompress);
        return JsonSerializer.Deserialize<StoredRun>(file, StoredRun.Json) is { Version: StoredRun.CurrentVersion } run
            ? run
            : throw new InvalidDataException($"{path} isn't a stored run of version {StoredRun.CurrentVersion}. Record it again.");
    }

    /// <summary>Judges the first cause as bench/causes/score does: a full machine counts as no cause.</summary>
    public string Judge(Diagnosis diagnosis) => diagnosis.Causes switch
    {
        _ when IsHealthy => diagnosis.Causes.All(cause => cause.Kind == "machine") ? "right" : "blamed",
        [] or [{ Kind: "machine" }, ..] => "none",
        [var first, ..] when !Regex.IsMatch(first.Kind, $"^({Kind})$") => "wrong",
        [var first, ..] => Regex.IsMatch(first.Text, Text) ? "right" : "unnamed",
    };

    private double Mean(Signal signal) => Stored.Seen.Services[0].Mean(signal, 0, Stored.Figures.RunTime) ?? 0;
}
