using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard.Pages;

namespace Orca.Dashboard.Access;

/// <summary>Maps the endpoints of the dashboard, each behind the <see cref="AccessGuard"/>.</summary>
internal sealed class GuardedRoutes(IEndpointRouteBuilder routes, AccessGuard guard)
{
    public const int MaxBody = 64 * 1024;

    private const string HomeName = "orca-dashboard";

    public static bool IsHome(Endpoint endpoint) => endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName == HomeName;

    public void Home(Func<Visit, Task<IResult>> answer) => routes.MapGet("/", Guard(answer)).WithName(HomeName);

    public void Get(string pattern, Func<Visit, Task<IResult>> answer) => routes.MapGet(pattern, Guard(answer));

    public void Get(string pattern, Func<Visit, IResult> answer) => Get(pattern, visit => Task.FromResult(answer(visit)));

    /// <summary>Maps a command, which needs the right to operate.</summary>
    public void Post<T>(string pattern, Func<Visit, T, Task<IResult>> answer) => routes.MapPost(pattern, Guard(async visit =>
    {
        var request = visit.Context.Request;
        if (AccessGuard.FindUnfitCommand(request, visit.Right) is { } unfit)
        {
            return visit.Reject(StatusCodes.Status403Forbidden, unfit);
        }

        var body = new byte[MaxBody + 1];
        var length = request.ContentLength > MaxBody ? body.Length : await request.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, visit.Aborted);
        if (length > MaxBody)
        {
            return visit.Reject(StatusCodes.Status413PayloadTooLarge, $"A command may have at most {MaxBody / 1024} KiB.");
        }

        T command;
        try
        {
            command = JsonSerializer.Deserialize<T>(body.AsSpan(0, length), Visit.JsonOptions) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            var fields = string.Join(", ", Visit.JsonOptions.GetTypeInfo(typeof(T)).Properties.Select(property => property.Name));
            return visit.Reject(StatusCodes.Status400BadRequest, $"The command isn't valid at {e.Path ?? "$"}. Send a JSON object with texts in these fields: {fields}.");
        }

        return await answer(visit, command);
    }));

    private RequestDelegate Guard(Func<Visit, Task<IResult>> answer) => async context =>
    {
        var headers = context.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions, headers.CacheControl) = (PageFrame.Policy, "nosniff", "no-store");
        headers["Referrer-Policy"] = "same-origin";
        var home = context.RequestServices.GetRequiredService<LinkGenerator>().GetPathByName(context, HomeName, context.Request.RouteValues)?.Split('?')[0];
        var visit = new Visit(context, await guard.GetRightAsync(context), $"{home?.TrimEnd('/')}/", HasHome: home is not null)
        {
            BackLink = guard.BackLink,
        };
        await (Admit(visit) ?? await answer(visit)).ExecuteAsync(context);
    };

    /// <summary>Returns the response to a request that doesn't reach its endpoint, or null.</summary>
    private IResult? Admit(Visit visit)
    {
        var request = visit.Context.Request;
        if (guard.FindForeign(request) is { } foreign)
        {
            return visit.Reject(StatusCodes.Status403Forbidden, foreign);
        }

        if (HttpMethods.IsGet(request.Method) && request.Query["token"] is [{ } token] && guard.TrySignIn(visit.Context, token.Replace(' ', '+'), visit.Root))
        {
            return TypedResults.LocalRedirect((request.PathBase + request.Path).Add(QueryString.Create(request.Query.Where(pair => pair.Key != "token"))));
        }

        if (visit.Right != Right.None)
        {
            return null;
        }

        visit.Context.Response.Headers.WWWAuthenticate = "Bearer";
        return visit.Reject(StatusCodes.Status401Unauthorized, guard.ExplainMissingRight(visit));
    }
}
