using System.Data.Common;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Depot;

/// <summary>The faults whose methods a diagnosis has to name.</summary>
internal static class Faults
{
    private static readonly SemaphoreSlim Printer = new(1);
    private static readonly List<SqliteTransaction> Forgotten = [];
    private static int _logIns;

    public static async Task HoldAsync(Store store)
    {
        await store.OpenAsync();
        await store.RunAsync(Store.From("orders"));
        await Task.Delay(500);
        await store.RunAsync(Store.From("orders"));
    }

    public static async Task<int> ForgetAsync(Store store)
    {
        var connection = (DbConnection)((ICloneable)store.Database.GetDbConnection()).Clone();
        await connection.OpenAsync();
        return await connection.ExecuteScalarAsync<int>("SELECT 1 FROM (SELECT 1 AS id) receipts");
    }

    [SuppressMessage("Usage", "VSTHRD103", Justification = "Blocking is the planted fault.")]
    public static async Task<int> QuoteAsync(Store store, HttpClient partner, string address)
    {
        await store.RunAsync(Store.From("quotes"));
        return partner.GetStringAsync(address).Result.Length;
    }

    public static int Filter() =>
        Enumerable.Range(0, 20).Count(item => new Regex($@"^(\w+\.)*\w+@depot{item}$", RegexOptions.Compiled).IsMatch("ann.lee@depot19"));

    public static async Task QueueAsync(Store store)
    {
        await Printer.WaitAsync();
        try
        {
            await PrintAsync(store);
        }
        finally
        {
            Printer.Release();
        }
    }

    public static async Task PrintAsync(Store store)
    {
        await store.RunAsync(Store.From("labels"));
        await Task.Delay(150);
    }

    public static async Task MailAsync(Store store)
    {
        await foreach (var _ in store.ReadFourAsync())
        {
            await Task.Delay(80);
        }
    }

    public static async Task SignAsync(Store store)
    {
        await foreach (var row in store.ReadFourAsync())
        {
            Rfc2898DeriveBytes.Pbkdf2($"{row}", new byte[16], 100_000, HashAlgorithmName.SHA256, 32);
        }
    }

    public static async Task<int> CountPagesAsync()
    {
        await Task.Delay(5);
        var count = 0;
        await foreach (var _ in ReadPagesAsync())
        {
            count++;
        }

        return count;
    }

    public static async Task<int> GetRatesAsync(HttpClient partner, string address)
    {
        var rates = await partner.GetStringAsync(address);
        return rates.Length;
    }

    public static async Task TransactAsync(IMongoClient mongo)
    {
        using var session = await mongo.StartSessionAsync();
        var connections = mongo.GetDatabase("depot").GetCollection<BsonDocument>("connections");
        session.StartTransaction();
        for (var id = 0; id < 100; id++)
        {
            await connections.Find(session, new BsonDocument("_id", id)).AnyAsync();
        }

        await session.CommitTransactionAsync();
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Blocking is the planted fault.")]
    public static string Block() => $"{Task.WaitAny(Task.Delay(8_000))}";

    public static string Query(Store store) => $"{store.Run(store.Slow)}";

    public static bool Validate() =>
        new Regex(@"^(\w{2,40}\.){1,8}\w+@\p{L}+$", RegexOptions.NonBacktracking | RegexOptions.IgnoreCase).IsMatch("ann.lee@depot");

    public static async Task<int> ListAsync(Store store) =>
        (await store.Database.SqlQueryRaw<string>(Store.Table).ToListAsync()).Count(name => name.StartsWith('a'));

    public static string Register() => $"{BCrypt.Net.BCrypt.HashPassword("open", workFactor: 10).Length}";

    /// <summary>Two log-ins write. One keeps SQLite's write lock, so the other waits until its client gives up.</summary>
    public static void LogIn()
    {
        if (Interlocked.Increment(ref _logIns) is 6 or 7)
        {
            var connection = new SqliteConnection("Data Source=accounts;Mode=Memory;Cache=Shared;Default Timeout=60");
            connection.Open();
            Forgotten.Add(connection.BeginTransaction());
        }
    }

    public static string CallDriver() => $"{Sleep(900_000)}";

    public static string CallDriverBriefly()
    {
        var watch = Stopwatch.StartNew();
        while (watch.ElapsedMilliseconds < 10)
        {
            _ = BigInteger.Pow(3, 2_000);
        }

        return $"{Sleep(60_000)}";
    }

    public static string Collect(List<object> cache)
    {
        GC.Collect();
        return $"{cache.Count}";
    }

    /// <summary>Waits all the time, but no request waits for it.</summary>
    public static async Task SweepAsync(CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            await Task.Delay(200, CancellationToken.None);
        }
    }

    private static async IAsyncEnumerable<int> ReadPagesAsync()
    {
        for (var page = 0; page < 2; page++)
        {
            await Task.Delay(160);
            yield return page;
        }
    }

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int Sleep(uint microseconds);
}
