using System.IO.Compression;

namespace Orca.Hosting.Packing;

/// <summary>The last package of a project, if at most the code of a program in one file has changed since.</summary>
/// <param name="Packed">The package.</param>
/// <param name="IsCurrent">Whether that code hasn't changed either.</param>
/// <param name="Files">The files that MSBuild added to the package or compiled, which the project's text may not name.</param>
internal sealed record LastPack(PackedProject Packed, bool IsCurrent, string[] Files)
{
    /// <summary>The file in a feed that describes its last package. It begins with the fingerprint of the inputs.</summary>
    public const string FileName = "packed.txt";

    /// <summary>Returns null if a feed has no such package, or if the inputs can't prove that.</summary>
    public static LastPack? Read(string feed, ProjectInputs inputs)
    {
        try
        {
            if (inputs.HasUnknownFiles || inputs.HasFloatingVersion
                || File.ReadAllLines(Path.Combine(feed, FileName)) is not [var all, var besidesCode, var id, var version, .. var files]
                || besidesCode != inputs.FingerprintBesidesCode)
            {
                return null;
            }

            var packed = new PackedProject(id, version, feed);
            var time = File.GetLastWriteTimeUtc(packed.Package);

            // This throws if the package is missing or damaged.
            ZipFile.OpenRead(packed.Package).Dispose();
            return Array.TrueForAll(files, file => File.Exists(file) && File.GetLastWriteTimeUtc(file) <= time)
                ? new(packed, all == inputs.Fingerprint, files)
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Describes a new package, with the inputs from before its build.</summary>
    public static void Write(PackedProject packed, ProjectInputs inputs, string[] files) => File.WriteAllLines(
        Path.Combine(packed.Feed, FileName), [inputs.Fingerprint, inputs.FingerprintBesidesCode, packed.Id, packed.Version, .. files]);
}
