using Orca.Plans.FileFormat;

namespace Orca.Hosting.Commands;

/// <summary>The options for a URL or a .http file.</summary>
internal static class RequestOptions
{
    public static readonly CommandOption Method = new(
        "--method -X", "method", "The method of the request to a URL. Default: GET, or POST with --body.")
    {
        Check = text => HttpReader.IsToken(text) ? null : "isn't an HTTP method. Write one such as POST.",
    };

    public static readonly CommandOption Header = new(
        "--header -H", "name: value", "A header for a URL, or for all requests of a .http file. Can be repeated.")
    {
        IsPrivate = true,
    };

    public static readonly CommandOption Body = new("--body", "text|@file", "The body of the request to a URL.") { IsPrivate = true };

    public static readonly CommandOption Only = new(
        "--only",
        "name|number",
        "Send only this request of a .http file, and those whose values it needs. Can be repeated. For 'orca new', it can also be a tag "
        + "or an operation of an OpenAPI document.");

    public static readonly CommandOption Login = new("--login", "file", "A .http file that each user sends once, before its first iteration.");

    public static readonly CommandOption RenewLogin = new(
        "--renew-login",
        null,
        "Repeat the request of --login that returned the token, before the token expires.",
        (options, _) => options.Set["http.renewLogin"] = "true");

    public static readonly CommandOption Data = new(
        "--data", "file", "A CSV or JSON file whose columns are variables of a .http file. Each iteration takes a row. Can be repeated.");

    public static readonly CommandOption FailOnGraphQlErrors = new(
        "--fail-on-graphql-errors", null, "With false, GraphQL errors fail no request. Default: true.");

    public static readonly CommandOption[] ForFile = [Only, Login, RenewLogin, Data];
    public static readonly CommandOption[] All = [Method, Header, Body, .. ForFile, FailOnGraphQlErrors];
}
