using Dapper;
using Microsoft.Data.SqlClient;

namespace Bank;

internal sealed class Teller(HttpClient partner, IConfiguration settings)
{
    // One method awaits all commands and then a call, so OpenTelemetry makes each span the parent of the next.
    public async Task LoopAsync()
    {
        await using var connection = new SqlConnection(settings["database"]);
        await connection.OpenAsync();
        for (var done = 0; done < 40; done++)
        {
            await using var command = new SqlCommand("UPDATE Accounts SET Pin = 'hunter2'", connection);
            await command.ExecuteNonQueryAsync();
        }

        await partner.GetStringAsync("/statements");
    }

    public async Task InsertListAsync()
    {
        await using var connection = new SqlConnection(settings["database"]);
        await connection.ExecuteAsync("INSERT INTO Entries VALUES (@Id)", Enumerable.Range(0, 5).Select(id => new { Id = id }));
    }
}
