using Orca.Measurement;

namespace Orca.Results.Facts;

/// <summary>Finds the endpoints that users never got to see, because each request ended on a log-in page.</summary>
internal static class LoginPages
{
    /// <remarks>A visit can begin with such a request, and log in next. That can't be most of them if the log-in has no effect.</remarks>
    public static IEnumerable<string> FindUnreached(ScenarioMeasurement work) =>
        from logins in work.Pages?.Logins ?? []
        let http = work.Endpoints.GetValueOrDefault(logins.Key)?.Http
        where http is not null && 2 * logins.Value.LoggedIn <= logins.Value.Sent
        where logins.Value.Sent > 0 && http.CountRedirects() >= http.Requests - http.CountErrors(_ => true)
        where 2 * logins.Value.Sent > http.CountRedirects()
        orderby logins.Key
        select logins.Key;
}
