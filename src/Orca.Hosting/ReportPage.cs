using System.ComponentModel;
using System.Diagnostics;

namespace Orca.Hosting;

/// <summary>The page of a report.</summary>
internal static class ReportPage
{
    /// <summary>Opens the page in the browser if the run has a report on disk.</summary>
    public static void Open(string? folder)
    {
        if (folder is null)
        {
            return;
        }

        var page = Path.Combine(folder, "report.html");
        try
        {
            Process.Start(new ProcessStartInfo(page) { UseShellExecute = true })?.Dispose();
        }
        catch (Win32Exception e)
        {
            Console.Error.WriteLine($"Can't open {page}: {e.Message}");
        }
    }
}
