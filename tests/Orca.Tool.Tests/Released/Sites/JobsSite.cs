using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Reply = Microsoft.AspNetCore.Http.Results;

namespace Orca.Tests.Released.Sites;

/// <summary>The API that the suite in <c>tests/Released</c> tests. A job is done at its third poll.</summary>
public sealed class JobsSite
{
    private const string Key = "example-key-1";
    private const int PollsPerJob = 3;

    private readonly ConcurrentDictionary<Guid, int> _pollsByJob = new();
    private readonly ConcurrentQueue<int> _printed = new();
    private int _closed;

    /// <summary>Gets the numbers of finished jobs, of polls, of different items, and of teardowns.</summary>
    public (int Jobs, int Polls, int Items, int Closed) Counts =>
        (_pollsByJob.Count(job => job.Value == PollsPerJob), _pollsByJob.Values.Sum(), _printed.Distinct().Count(), _closed);

    public void Map(WebApplication app)
    {
        app.MapGet("/jobs/items", () => Enumerable.Range(11, 4).Select(id => new { id, name = $"Poster {id}" }));
        app.MapPost("/jobs/key", () => Key);
        app.MapDelete("/jobs/key", (string key) => key == Key ? Reply.Ok(Interlocked.Increment(ref _closed)) : Reply.NotFound());
        app.MapPost("/jobs", (string shop, string key, int item) =>
        {
            _printed.Enqueue(item);
            return (shop, key, item) is ("corner", Key, >= 11) ? Reply.Ok(Guid.NewGuid()) : Reply.BadRequest();
        });
        app.MapGet("/jobs/{id:guid}", (Guid id) => _pollsByJob.AddOrUpdate(id, 1, (_, polls) => polls + 1) >= PollsPerJob);
    }
}
