using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using MongoDB.Bson;
using MongoDB.Driver;
using Npgsql;

namespace Bookshop;

internal sealed class PlainShelf(IConfiguration settings) : IShelf
{
    public Task CreateAsync() => CountAsync("start");

    public async Task CountAsync(string tag)
    {
        await using var connection = Connect();
        await connection.QueryAsync<int>($"SELECT 1 AS of_{tag}"); // cached
    }

    public async Task ListOrdersAsync()
    {
        await using var connection = Connect();
        foreach (var id in await connection.QueryAsync<int>("SELECT 1 AS of_orders UNION SELECT 2"))
        {
            await connection.QueryFirstAsync<int>("SELECT @id AS of_orders", new { id });
        }
    }

    public async Task CountInParallelAsync()
    {
        await using DbConnection one = Connect(), two = Connect(), three = Connect();
        await Task.WhenAll(new[] { one, two, three }.Select(connection => connection.ExecuteScalarAsync("SELECT 1 AS of_parallel")));
    }

    public async Task SplitAsync()
    {
        await using var connection = Connect();
        await using var results = await connection.QueryMultipleAsync("SELECT 1 AS of_split; SELECT 2 AS of_split; SELECT 3 AS of_split");
    }

    public async Task SaveAsync()
    {
        await using var connection = Connect();
        await connection.OpenAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await connection.ExecuteAsync("SELECT @Id AS of_save", new[] { new { Id = 1 }, new { Id = 2 } }, transaction);
        await transaction.CommitAsync();
    }

    private DbConnection Connect() =>
        settings["driver"] == "dapper" ? new NpgsqlConnection(settings["database"]) : new SqliteConnection(settings["database"]);
}

internal sealed class DocumentShelf(string address) : IShelf
{
    private readonly IMongoDatabase _database = new MongoClient(address).GetDatabase("bookshop");

    public async Task CreateAsync()
    {
        await Open("of_split").InsertManyAsync(Enumerable.Range(0, 5).Select(_ => new BsonDocument()));
        await Open("of_save").InsertOneAsync([]);
    }

    public Task CountAsync(string tag) => Open($"of_{tag}").CountDocumentsAsync("{}"); // cached

    public async Task ListOrdersAsync()
    {
        for (var id = 0; id < 3; id++)
        {
            await Open("of_orders").Find(new BsonDocument("_id", id)).ToListAsync();
        }
    }

    public Task CountInParallelAsync() => Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Open("of_parallel").CountDocumentsAsync("{}")));

    // Five documents in batches of two take three commands.
    public async Task SplitAsync() => await Open("of_split").Find("{}", new() { BatchSize = 2 }).ToListAsync();

    public async Task SaveAsync()
    {
        using var session = await _database.Client.StartSessionAsync();
        session.StartTransaction();
        await Open("of_save").InsertManyAsync(session, [[], []]);
        await Open("of_save").InsertOneAsync(session, []);
        await session.CommitTransactionAsync();
    }

    private IMongoCollection<BsonDocument> Open(string name) => _database.GetCollection<BsonDocument>(name);
}
