namespace Orca.Tool.Recordings.Browser;

/// <summary>Finds a Chrome, Edge, or Chromium that can open a window.</summary>
internal static class InstalledBrowser
{
    public const string Instead = "save a HAR file in the developer tools of any browser, and run 'orca new --from visit.har'.";

    private static readonly string[] Commands =
        ["google-chrome", "google-chrome-stable", "microsoft-edge", "chromium", "chromium-browser"];
    private static readonly string[] MacNames = ["Google Chrome", "Microsoft Edge", "Chromium"];
    private static readonly string[] WindowsFolders = ["ProgramFiles", "ProgramFiles(x86)", "LocalAppData"];

    private static readonly string[] WindowsFiles =
        [@"Google\Chrome\Application\chrome.exe", @"Microsoft\Edge\Application\msedge.exe", @"Chromium\Application\chrome.exe"];

    public static Outcome<string> Find(string? chosen)
    {
        if ((chosen is null ? UsualPlaces() : OnPath(chosen).Prepend(chosen)).FirstOrDefault(File.Exists) is not { } program)
        {
            return new Problem(chosen is null ? "No Chrome, Edge, or Chromium found." : $"No browser found at '{chosen}'.")
            {
                Advice = $"Name one with --browser, or {Instead}",
            };
        }

        return OperatingSystem.IsLinux() && Variable("DISPLAY") is "" && Variable("WAYLAND_DISPLAY") is ""
            ? new Problem("This machine has no display for a browser.") { Advice = $"Record on a desktop, or {Instead}" }
            : Path.GetFullPath(program);
    }

    private static IEnumerable<string> UsualPlaces()
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsFiles.SelectMany(file => WindowsFolders.Select(folder => Path.Combine(Variable(folder), file)));
        }

        return MacNames.Select(name => $"/Applications/{name}.app/Contents/MacOS/{name}").Concat(Commands.SelectMany(OnPath));
    }

    private static IEnumerable<string> OnPath(string command) =>
        Variable("PATH").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries).Select(folder => Path.Combine(folder, command));

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name) ?? "";
}
