using Orca.TestKit;

namespace Orca.Tests.Inputs;

/// <summary>Gives this process an empty current folder and a console in memory. Disposing it undoes that, and Orca's variables.</summary>
internal sealed class BorrowedProcess : IDisposable
{
    private readonly (string Folder, TextWriter Out, TextWriter Error) _before = (Environment.CurrentDirectory, Console.Out, Console.Error);
    private readonly string? _path = Environment.GetEnvironmentVariable("PATH");
    private readonly StringWriter _text = new();
    private readonly TextWriter _console;
    private readonly string _folder;

    public BorrowedProcess(string folder)
    {
        Environment.CurrentDirectory = _folder = Directory.CreateDirectory(folder).FullName;
        _console = TextWriter.Synchronized(_text);
        Console.SetOut(_console);
        Console.SetError(_console);
        Environment.SetEnvironmentVariable("Orca__Cache", "cache");
        Environment.SetEnvironmentVariable("PROBE", "probe-variable");

        // The start of this browser fails, so Orca names the page that --open was to show.
        Environment.SetEnvironmentVariable("PATH", $"{_folder}{Path.PathSeparator}{_path}");
        File.WriteAllText("xdg-open", "#!/no/such/browser\n");
        if (OperatingSystem.IsLinux())
        {
            File.SetUnixFileMode("xdg-open", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    public string Output
    {
        get
        {
            lock (_console)
            {
                return _text.ToString();
            }
        }
    }

    public void Dispose()
    {
        Environment.CurrentDirectory = _before.Folder;
        Console.SetOut(_before.Out);
        Console.SetError(_before.Error);
        Environment.SetEnvironmentVariable("PATH", _path);
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(name => name.StartsWith("Orca__")))
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        TempFolder.Delete(_folder);
    }
}
