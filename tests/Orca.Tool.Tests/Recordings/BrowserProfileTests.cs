using System.Runtime.Versioning;
using Orca.TestKit;
using Orca.Tool.Recordings.Browser;

namespace Orca.Tests.Tool.Recordings;

public sealed class BrowserProfileTests : IDisposable
{
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly TempFolder _home = new();
    private readonly StringWriter _warnings = new();

    public void Dispose()
    {
        _warnings.Dispose();
        _home.Dispose();
    }

    [Theory]
    [InlineData("snap/bin/chromium", "", "snap/chromium/common")]
    [InlineData("usr/bin/chromium-browser", "#!/bin/sh\nexec /snap/bin/chromium \"$@\"", "snap/chromium/common")]
    [InlineData("flatpak/exports/bin/com.google.Chrome", "", ".var/app/com.google.Chrome/cache")]
    [UnsupportedOSPlatform("windows")]
    [Trait("Duration", "Slow")]
    public async Task Create_BrowserInASandbox_UsesAFolderThatBothSee(string program, string text, string shared)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The stand-in for the browser is a shell script.");
        await using (var profile = BrowserProfile.Create(_home.Write(program, text), _home.Path, _warnings))
        {
            Assert.Equal([profile.Folder], Directory.GetDirectories(_home.At(shared)));
            Assert.Equal(OnlyOwner, File.GetUnixFileMode(profile.Folder));
            File.WriteAllText(Path.Join(profile.Folder, "Cookies"), "sid");
            profile.CheckUse();
        }

        Assert.Empty(Directory.GetFileSystemEntries(_home.At(shared)));
        Assert.Equal("", $"{_warnings}");
    }

    [Fact]
    public async Task CheckUse_BrowserWritesElsewhere_Warns()
    {
        await using var profile = BrowserProfile.Create(_home.Write("chromium", ""), _home.Path, _warnings);

        profile.CheckUse();

        Assert.Contains($"delete {profile.Folder} in that sandbox", $"{_warnings}");
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Record_AnyBrowser_IsToldNotToRestartAndLosesItsProfile()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The stand-in for the browser is a shell script.");
        var program = _home.Write("edge", "#!/bin/sh\nprintf '%s\\n' \"$@\" >\"$0.arguments\"\n");
        File.SetUnixFileMode(program, OnlyOwner);

        var visit = await VisitRecorder.RecordAsync(program, new("http://127.0.0.1/"), () => { }, TestContext.Current.CancellationToken);

        var arguments = File.ReadAllLines($"{program}.arguments");
        Assert.False(visit.TryGet(out _, out _));
        Assert.Contains("--edge-skip-compat-layer-relaunch", arguments);
        var profile = Assert.Single(arguments, argument => argument.Contains("--user-data-dir=")).Split('=', 2)[1].Trim('"');
        Assert.False(Directory.Exists(profile));
    }
}
