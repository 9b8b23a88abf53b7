#:sdk Orca.Sdk@3.0.0
#:package Microsoft.AspNet.WebApi.Client@6.0.0

// This package has a PostAsJsonAsync in System.Net.Http.
using var client = new HttpClient();
using var response = await client.PostAsJsonAsync("/", 1, CancellationToken.None);
