namespace Orca.Packages;

/// <summary>
/// Repeats a change of files for a few seconds. Windows refuses to rename a folder while a virus scanner has a file in it open.
/// </summary>
internal static class FileRetry
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static async Task RunAsync(Action change, TimeProvider clock, CancellationToken ct)
    {
        var began = clock.GetTimestamp();
        while (true)
        {
            try
            {
                change();
                return;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException && FullDisk.Find(e) is null
                && clock.GetElapsedTime(began) < Timeout)
            {
                await Task.Delay(Pause, clock, ct);
            }
        }
    }
}
