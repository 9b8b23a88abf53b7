#:sdk Orca.Sdk@3.0.0
using System.Net.Http.Json;

// The program imports the same methods a second time.
using var client = new HttpClient();
using var response = await client.PostAsJsonAsync("/", JsonContent.Create(1).Value, CancellationToken.None);
Console.WriteLine(await response.Content.ReadFromJsonAsync<int>());
