namespace Orca;

/// <summary>Recognizes a full disk, or a used-up quota, by its error code.</summary>
internal static class FullDisk
{
    private static readonly int[] Codes = OperatingSystem.IsWindows()
        ? [unchecked((int)0x80070070), unchecked((int)0x80070027), unchecked((int)0x80070510)]
        : [28, OperatingSystem.IsMacOS() ? 69 : 122];

    /// <summary>Returns the exception, or the one among its causes, that says that a disk is full; otherwise null.</summary>
    public static IOException? Find(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is IOException io && Codes.Contains(io.HResult))
            {
                return io;
            }
        }

        return null;
    }
}
