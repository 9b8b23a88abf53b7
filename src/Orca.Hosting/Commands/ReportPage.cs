using System.ComponentModel;
using System.Diagnostics;

namespace Orca.Hosting.Commands;

/// <summary>The page of a report.</summary>
internal static class ReportPage
{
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
