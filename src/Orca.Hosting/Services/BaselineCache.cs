using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orca.Hosting.Services;

/// <summary>Keeps the five baselines that were used last, each in a slot that one comparison at a time can lock.</summary>
/// <remarks>
/// A slot gets its record only after a complete build. Each build has a new folder, so a killed one can't write into the next.
/// </remarks>
internal sealed class BaselineCache(string? folder, TimeProvider clock)
{
    public const int Slots = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly string _folder = Path.GetFullPath(
        folder ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "baselines"));

    /// <summary>Locks a free slot: one that has this baseline, or else the one that was unused the longest.</summary>
    public Outcome<BaselineSlot> Take(string key)
    {
        var slots = Enumerable.Range(1, Slots).Select(number => Path.Combine(_folder, $"{number}"))
            .OrderBy(slot => BaselineSlot.Read(slot)?.Key != key)
            .ThenBy(slot => BaselineSlot.Read(slot)?.LastUsed);
        foreach (var slot in slots)
        {
            if (TryLock($"{slot}.lock") is { } held)
            {
                return new BaselineSlot(slot, key, held, clock);
            }
        }

        return new Problem($"Other comparisons are using all {Slots} baselines in {_folder}.")
        {
            Advice = "Wait for one of them, or name another folder with --baseline-cache.",
        };
    }

    /// <summary>Waits until no other comparison builds a working tree. Two builds in one folder would break each other.</summary>
    public async Task<IDisposable> LockBuildsAsync(CancellationToken ct)
    {
        while (true)
        {
            if (TryLock(Path.Combine(_folder, "build.lock")) is { } held)
            {
                return held;
            }

            await Task.Delay(Pause, clock, ct).ConfigureAwait(false);
        }
    }

    // The system releases the lock of a process that is killed.
    private FileStream? TryLock(string file)
    {
        // The cache has the user's sources and settings.
        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(_folder)
            : Directory.CreateDirectory(_folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            return new(file, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException) when (File.Exists(file))
        {
            return null;
        }
    }
}

/// <summary>A locked slot of the cache, for the baseline with a key.</summary>
internal sealed class BaselineSlot(string folder, string key, FileStream held, TimeProvider clock) : IDisposable
{
    private const string RecordName = "baseline.json";
    private const string CheckoutPrefix = "orca-";

    public static CachedBaseline? Read(string slot)
    {
        try
        {
            using var file = new FileStream(
                Path.Combine(slot, RecordName), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return JsonSerializer.Deserialize(file, BaselineJsonContext.Default.CachedBaseline);
        }
        catch (Exception e) when (e is IOException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the baseline if the slot has its complete build, with the same hash of its settings.</summary>
    public CachedBaseline? Find(string settings) =>
        Read(folder) is { } cached && (cached.Key, cached.Settings) == (key, settings)
        && File.Exists(cached.Program.Assembly) && Directory.Exists(cached.Checkout)
            ? cached
            : null;

    /// <summary>Empties the slot, and returns the path for a new checkout.</summary>
    public string Clear()
    {
        var slot = Directory.CreateDirectory(folder);
        File.Delete(Path.Combine(folder, RecordName));
        Array.ForEach(slot.GetDirectories($"{CheckoutPrefix}*"), TryDelete);
        return Path.Combine(folder, CheckoutPrefix + Guid.NewGuid().ToString("N")[..8]);
    }

    /// <summary>Records a complete build, or that it was used again.</summary>
    public void Keep(string checkout, ServiceProgram program, string settings) => File.WriteAllText(
        Path.Combine(folder, RecordName),
        JsonSerializer.Serialize(new(key, checkout, program, clock.GetUtcNow(), settings), BaselineJsonContext.Default.CachedBaseline));

    public void Dispose() => held.Dispose();

    private static void TryDelete(DirectoryInfo checkout)
    {
        try
        {
            // Windows doesn't delete read-only files, such as git's objects.
            var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
            foreach (var file in checkout.EnumerateFiles("*", all).Where(file => file.IsReadOnly))
            {
                file.IsReadOnly = false;
            }

            checkout.Delete(recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next build in this slot tries again.
        }
    }
}

internal sealed record CachedBaseline(
    string Key, string Checkout, ServiceProgram Program, DateTimeOffset LastUsed, string? Settings = null);

[JsonSourceGenerationOptions(RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(CachedBaseline))]
internal sealed partial class BaselineJsonContext : JsonSerializerContext;
