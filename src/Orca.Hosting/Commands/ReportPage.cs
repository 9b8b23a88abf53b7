using System.ComponentModel;
using System.Diagnostics;

namespace Orca.Hosting.Commands;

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

        Browse(Path.Combine(folder, "report.html"));
    }

    /// <summary>Opens a file or an address in the browser.</summary>
    public static void Browse(string page)
    {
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
