using System.Text.RegularExpressions;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Keeps the headers that scripts have set.</summary>
internal sealed partial class CallHeaders
{
    private readonly Journey _journey;
    private readonly Dictionary<VisitStep, List<Field>> _headers = [];
    private readonly Dictionary<(bool IsInStart, Field Recorded), NamedValue> _traced = [];

    public CallHeaders(Journey journey, bool lacksAuthorization)
    {
        _journey = journey;
        string? token = null;
        foreach (var step in journey.Steps)
        {
            var headers = _headers[step] = [.. step.Request.Headers
                .Where(header => IsOfScript(header, step) && !Gaps.IsLoginOfBrowser(header, step))
                .GroupBy(header => header.Name, StringComparer.OrdinalIgnoreCase)
                .Select(same => new Field(same.Key, string.Join(", ", same.Select(header => header.Value))))];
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

    /// <summary>Returns the headers of a call. Those that were equal in the recording are equal here.</summary>
    public List<NamedValue> Trace(VisitStep step, Tracer tracer) =>
    [
        .. CallerOf(step),
        .. _headers[step].Select(header =>
            Share(step, header, () => IsAccept(header) ? header.Value : tracer.Trace(header.Name, header.Value))),
    ];

    private NamedValue Share(VisitStep step, Field header, Func<Value> trace)
    {
        var key = (_journey.IsInStart(step), header);
        return _traced[key] = _traced.GetValueOrDefault(key) ?? new(header.Name, trace());
    }

    /// <summary>Names the page whose script has called, because servers decide by it. Without one, a call comes from the target.</summary>
    private IEnumerable<NamedValue> CallerOf(VisitStep step)
    {
        var named = step.Request.Headers.ValuesOf("Referer").Concat(step.Request.Headers.ValuesOf("Origin")).FirstOrDefault();
        if (!Uri.TryCreate(named, UriKind.Absolute, out var caller) || caller.Scheme is not ("http" or "https"))
        {
            return [];
        }

        var fixedPart = string.Join('/', caller.AbsolutePath.Split('/').TakeWhile(part => !Shapes.MayVary(part) && !IsPersonal(part)));
        var address = (caller.HasOriginOf(_journey.Target) ? "" : caller.Origin()) + fixedPart;
        var page = _journey.LatestBefore(step)
            .FirstOrDefault(each => each.ShowsPage && _journey.IsInStart(each) == _journey.IsInStart(step));
        if (address is not "/" && page?.Response.Address.GetLeftPart(UriPartial.Path) == caller.GetLeftPart(UriPartial.Path))
        {
            return [Share(step, new(CallStep.Caller, $"{_journey.Steps.IndexOf(page!)}"), () => new Computed(Function.OpenPage))];
        }

        return address is "" or "/" ? [] : [Share(step, new(CallStep.Caller, address), () => address)];

        bool IsPersonal(string part) => part is not "" && (_journey.MentionsStored(part) || part == _journey.Account?.Name.Value);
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
