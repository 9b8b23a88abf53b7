using System.Text;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Results;

namespace Orca.Hosting.Sources;

/// <summary>Identifies the requests of a URL or a .http file, so that the history doesn't join runs that sent different ones.</summary>
/// <remarks>
/// Credentials change while the test stays the same, so headers, logins, and private values don't count.
/// Reports keep the hash: calculating it in another way would split their histories.
/// </remarks>
internal static class RequestsHash
{
    public static string Of(IEnumerable<RequestTemplate> requests) => PlanFingerprint.Hash(
        requests.Where(request => !request.IsLogin).Select(request => $"{request.Method} {Write(request.Url)} {Write(request.Body)}"));

    private static string Write(RequestPart[] parts) =>
        Redaction.HideNamed(string.Concat(parts.Select(Write)).ReplaceLineEndings("\n"));

    private static string Write(RequestPart part) => part switch
    {
        { Secret: not null } => "secret",
        { Kind: PartKind.File } => Path.GetFileName(part.Text),
        { Bytes: { } bytes } => Encoding.UTF8.GetString(bytes),
        { Kind: PartKind.Text } => part.Text,
        _ => FormattableString.Invariant($"{(int)part.Kind}({part.Text},{part.From},{part.To})"),
    };
}
