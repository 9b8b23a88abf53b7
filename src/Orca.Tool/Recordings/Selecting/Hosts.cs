using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>Tells the application's hosts from those of others, which a load test must leave alone.</summary>
internal static class Hosts
{
    /// <summary>Returns the wanted origin if the recording has it. Else it takes the first page's that was used, or the busiest.</summary>
    public static Uri FindTarget(List<VisitStep> steps, Uri? wanted)
    {
        var uses = steps.SelectMany(step => step.Hops).CountBy(hop => hop.Address.Origin()).ToDictionary();
        var callers = steps.Select(step => step.Request.Headers.ValueOf("Origin")).ToHashSet();
        var ofPages = steps.Where(step => step.IsPage).SelectMany(step => step.Hops).Select(hop => hop.Address.Origin()).ToList();
        if (wanted is not null && uses.ContainsKey(wanted.Origin()))
        {
            return new(wanted.Origin());
        }

        return new(ofPages.Find(origin => uses[origin] > 1 || callers.Contains(origin))
            ?? ofPages.LastOrDefault() ?? uses.MaxBy(origin => origin.Value).Key);
    }

    /// <summary>Returns the origins of the target, of its log-in, and of its API.</summary>
    public static HashSet<string> FindOwn(List<VisitStep> steps, Uri target)
    {
        var hasOAuth = steps.Exists(step => IsOfLogin(step.Request));
        return [target.Origin(), .. steps.Where(IsOwn).Select(step => step.Request.Address.Origin())];

        bool IsOwn(VisitStep step)
        {
            var request = step.Request;
            var isOfSite = SiteOf(request.Address) == SiteOf(target);
            var isCalled = request.Headers.ValueOf("Origin") == target.Origin();
            var hasPassword = request.Values.Exists(value => Shapes.PasswordName().IsMatch(value.Name));
            var hasToken = request.Headers.ValueOf("Authorization") is not "";
            return step.Response.Address.HasOriginOf(target) || IsOfLogin(request)
                || (hasPassword && (isOfSite || isCalled || step.IsPage))
                || (hasToken && (isOfSite || (isCalled && hasOAuth)))
                || (isOfSite && isCalled && step.Response.ContentType.Contains("json"));
        }

        bool IsOfLogin(Exchange request) => request.Values.ValueOf("redirect_uri").StartsWith(target.Origin(), StringComparison.Ordinal);
    }

    // Both shop.example.com and shop.example.co.uk lose their first label.
    private static string SiteOf(Uri address)
    {
        var labels = address.Host.Split('.');
        var hasTwoEndings = labels is [.., { Length: <= 2 } or "com" or "org" or "net" or "edu" or "gov" or "gob" or "ltd", { Length: 2 }];
        return address.HostNameType == UriHostNameType.Dns ? string.Join('.', labels.TakeLast(hasTwoEndings ? 3 : 2)) : address.Host;
    }
}
