using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Keeps the headers that scripts have set. Those that several calls share are written once.</summary>
internal sealed partial class CallHeaders
{
    private readonly Journey _journey;
    private readonly Dictionary<VisitStep, List<Field>> _headers = [];
    private readonly List<(bool IsInStart, List<Field> Headers, Variable Call)> _shared = [];

    public CallHeaders(Journey journey, bool lacksAuthorization)
    {
        _journey = journey;
        string? token = null;
        foreach (var step in journey.Steps)
        {
            var headers = _headers[step] =
                step.Request.Headers.FindAll(header => IsOfScript(header, step) && !Gaps.IsLoginOfBrowser(header, step));
            if (token is not null && !step.IsPage && !headers.Exists(header => header.Value.Contains(token)))
            {
                headers.Add(new("Authorization", $"Bearer {token}"));
            }

            // Chrome's usual export has no Authorization header. A token in the response to a log-in was most likely sent in it.
            if (lacksAuthorization && (step == journey.Account?.Login || step.Request.Values.ValueOf("grant_type") is not ""))
            {
                token = LooseJson.Parse(step.Content)?.Leaves().Find(leaf => BearerName().IsMatch(leaf.Name))?.Value ?? token;
            }
        }
    }

    /// <summary>Returns a call that has a step's headers.</summary>
    public Value Begin(VisitStep step, Tracer tracer)
    {
        var (own, isInStart) = (_headers[step], _journey.IsInStart(step));
        var shared = _shared.FindLast(each => each.IsInStart == isInStart && each.Headers.TrueForAll(own.Contains));
        if (shared.Call is null || own.Count - shared.Headers.Count > 1)
        {
            var later = _journey.Steps.SkipWhile(each => each != step).Skip(1).Where(each => _journey.IsInStart(each) == isInStart);
            var common = later.Select(each => own.FindAll(_headers[each].Contains)).MaxBy(headers => headers.Count) ?? [];
            if (common.Count > (shared.Headers?.Count ?? 0))
            {
                _shared.Add(shared = (isInStart, common, new("api", With(Code.User.Then("Call"), common))));
            }
        }

        return With(shared.Call ?? Code.User.Then("Call"), own.Except(shared.Headers ?? []));

        Value With(Value call, IEnumerable<Field> headers) => headers.Aggregate(call, (rest, header) =>
            rest.Then("Header", header.Name, IsAccept(header) ? header.Value : tracer.Trace(header.Name, header.Value)));
    }

    private static bool IsAccept(Field header) => header.Name.Equals("Accept", StringComparison.OrdinalIgnoreCase);

    private static bool IsOfScript(Field header, VisitStep step) =>
        IsAccept(header) ? !step.IsPage && header.Value != "*/*" : !OfBrowser().IsMatch(header.Name);

    [GeneratedRegex("""
        ^(:|$|sec-|proxy-|accept-|x-forwarded-|content-(length|type|encoding)|if-(none-match|modified-since|range)|upgrade|sentry-
        |(host|connection|keep-alive|cookie|origin|referer|user-agent|cache-control|pragma|priority|te|dnt|via|expect|alt-used
        |transfer-encoding|baggage|tracestate|x-client-data)$)
        """, Shapes.AnyCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OfBrowser();

    [GeneratedRegex("^((access|auth|bearer)_?)?token$|^jwt$", Shapes.AnyCase)]
    private static partial Regex BearerName();
}
