#:sdk Orca.Sdk@3.0.0
using Acme;
using Microsoft.Net.Http.Headers;

// Each of these types has a namesake in a namespace that Orca.Sdk could be tempted to import.
Console.WriteLine($"{typeof(MediaTypeHeaderValue)} {typeof(JsonContent)} {typeof(JsonSerializer)} {typeof(Activity)} {typeof(Encoding)}");

using var client = new HttpClient();
Console.WriteLine(await client.GetFromJsonAsync<int>("/", CancellationToken.None));

namespace Acme
{
    internal sealed class JsonContent;

    internal sealed class JsonSerializer;

    internal sealed class Activity;

    internal sealed class Encoding;
}

/// <summary>A program's own method wins over the imported one.</summary>
internal static class OwnExtensions
{
    public static Task<T?> GetFromJsonAsync<T>(this HttpClient client, string? address, CancellationToken ct = default) =>
        Task.FromResult(default(T));
}
