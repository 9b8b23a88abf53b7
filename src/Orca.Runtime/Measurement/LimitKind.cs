namespace Orca.Measurement;

/// <summary>The error kinds of requests, steps, and iterations that failed because their drone had run out of something.</summary>
internal static class LimitKind
{
    public const string OpenFiles = "Generator.OpenFiles";

    public const string Ports = "Generator.Ports";

    public const string Threads = "Generator.Threads";

    public const string Memory = "Generator.Memory";

    public const string Disk = "Generator.Disk";

    public static bool Contains(string kind) => kind is OpenFiles or Ports or Threads or Memory or Disk;
}
