namespace Orca.Execution.Http;

/// <summary>Passes the headers of a body on to the one that replaces it, without parsing them.</summary>
internal static class ContentHeaders
{
    public static void Copy(HttpContent from, HttpContent to)
    {
        foreach (var (name, values) in from.Headers.NonValidated)
        {
            _ = values.Count == 1 ? to.Headers.TryAddWithoutValidation(name, values.ToString()) : to.Headers.TryAddWithoutValidation(name, values);
        }
    }
}
