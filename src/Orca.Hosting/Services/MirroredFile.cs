namespace Orca.Hosting.Services;

/// <summary>A file in a checkout, and the folder that stands for the current one there.</summary>
internal sealed record MirroredFile(string File, string Folder)
{
    /// <summary>Finds a file again in another checkout, whose folder can stand for any folder above the file.</summary>
    public static MirroredFile? Find(string file, string checkout)
    {
        var here = Environment.CurrentDirectory;
        for (var above = Path.GetDirectoryName(file); above is not null; above = Path.GetDirectoryName(above))
        {
            if (System.IO.File.Exists(Mirror(file)))
            {
                var isInside = !Path.GetRelativePath(above, here).StartsWith("..", StringComparison.Ordinal);
                return new(Mirror(file), isInside && Directory.Exists(Mirror(here)) ? Mirror(here) : here);
            }

            string Mirror(string path) => Path.GetFullPath(Path.Combine(checkout, Path.GetRelativePath(above, path)));
        }

        return null;
    }
}
