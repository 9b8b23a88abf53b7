namespace Orca.Hosting.Services;

/// <summary>A copy of Orca's startup hook, in a folder that only this user can write to. Disposing it deletes that.</summary>
internal sealed class HookFile : IDisposable
{
    public const string Name = "Orca.ServiceHook.dll";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("orca-hook-");

    /// <summary>Copies the assembly, and closes its stream.</summary>
    public HookFile(Stream assembly)
    {
        using var source = assembly;
        using var copy = File.Create(FullName);
        source.CopyTo(copy);
    }

    public string FullName => Path.Combine(_folder.FullName, Name);

    public void Dispose()
    {
        try
        {
            _folder.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Windows keeps the file locked for a moment after the service has ended.
        }
    }
}
