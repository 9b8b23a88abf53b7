#:sdk Microsoft.NET.Sdk.Web
#:package Microsoft.AspNetCore.OpenApi@10.0.15
#:package Microsoft.OpenApi@2.13.1
#:property PublishAot=false

// An API of folders and notes, as 'dotnet new webapi' begins one. Its document says nothing of its login. It prints each request.
using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.BearerToken;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddOpenApi().AddAuthorization().AddAuthentication().AddBearerToken();
var app = builder.Build();
ConcurrentDictionary<string, Folder> folders = new() { ["inbox"] = new("inbox", "Inbox") };
ConcurrentDictionary<Guid, Note> notes = [];
Add("inbox", new("Buy tea", 2));

app.Use((context, next) =>
{
    Console.WriteLine($"{context.Request.Method} {context.Request.Path}");
    return next(context);
});
app.MapOpenApi();
app.MapGet("/store", () => folders.Values.Select(one => $"{one}").Concat(notes.Values.Select(one => $"{one}"))).ExcludeFromDescription();
app.MapPost("/login", () => Results.SignIn(new(new ClaimsIdentity([], "password")), null, BearerTokenDefaults.AuthenticationScheme));
var api = app.MapGroup("/api").RequireAuthorization().WithTags("Notes");
api.MapGet("/folders", () => folders.Values.OrderBy(folder => folder.Slug));
api.MapPost("/folders", (Folder folder) => TypedResults.Created($"/api/folders/{folder.Slug}", folders[folder.Slug] = folder));
api.MapGet("/folders/{slug}", (string slug) => Found(folders.GetValueOrDefault(slug)));
api.MapDelete("/folders/{slug}", (string slug) => Found(folders.TryRemove(slug, out var gone) ? gone : null));
api.MapGet("/folders/{slug}/notes", (string slug) => new { Items = notes.Values.Where(note => note.Folder == slug) });
api.MapPost("/folders/{slug}/notes", (string slug, Draft draft) => Results.Created((string?)null, Add(slug, draft)));
api.MapGet("/folders/{slug}/notes/{noteId:guid}", (Guid noteId) => Found(notes.GetValueOrDefault(noteId)));
api.MapPut("/folders/{slug}/notes/{noteId:guid}", (Guid noteId, Draft draft) => notes[noteId] = notes[noteId] with { Text = draft.Text });
api.MapDelete("/folders/{slug}/notes/{noteId:guid}", (Guid noteId) => Found(notes.TryRemove(noteId, out var gone) ? gone : null));
api.MapGet("/search", (string q, int page = 1) => notes.Values.Where(note => note.Text.Contains(q)).Skip(10 * (page - 1)));
api.MapPost("/purge", notes.Clear);
await app.RunAsync();

static IResult Found(object? row) => row is null ? Results.NotFound() : Results.Ok(row);

Note Add(string folder, Draft draft)
{
    var id = Guid.NewGuid();
    return notes[id] = new(id, folder, draft.Text, draft.Priority);
}

internal sealed record Folder(string Slug, string Title);

internal sealed record Draft(string Text, int Priority);

internal sealed record Note(Guid Id, string Folder, string Text, int Priority);
