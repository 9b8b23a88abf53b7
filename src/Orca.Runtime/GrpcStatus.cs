namespace Orca;

/// <summary>The names of gRPC's status codes.</summary>
internal static class GrpcStatus
{
    public const string Prefix = "grpc:";
    public const int ResourceExhausted = 8;

    private const int Unknown = 2;

    private static readonly string[] Names =
    [
        "OK", "Cancelled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists", "PermissionDenied", "ResourceExhausted",
        "FailedPrecondition", "Aborted", "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
    ];

    /// <summary>Returns the code, or that of <c>Unknown</c> if gRPC doesn't define it.</summary>
    public static int Normalize(int code) => (uint)code < (uint)Names.Length ? code : Unknown;

    public static string NameOf(int code) => Names[Normalize(code)];

    public static int? CodeOf(ReadOnlySpan<char> name)
    {
        for (var code = 0; code < Names.Length; code++)
        {
            if (name.Equals(Names[code], StringComparison.OrdinalIgnoreCase))
            {
                return code;
            }
        }

        return null;
    }
}
