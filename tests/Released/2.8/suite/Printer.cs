using System.Net.Http.Json;

public sealed record Item(int Id, string Name);

// Users read only a part of what the setup shares.
public sealed record ItemId(int Id);

public static class Printer
{
    public static async Task<Guid> OrderAsync(HttpClient http, string shop, string key, int item, CancellationToken ct)
    {
        using var response = await http.PostAsync($"/jobs?shop={shop}&key={key}&item={item}", null, ct);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Guid>(ct);
    }
}
