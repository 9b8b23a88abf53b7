using System.Globalization;
using System.Net;
using System.ServiceModel;
using Amazon.Runtime;
using Amazon.S3;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using Elastic.Clients.Elasticsearch;
using Elastic.Transport;
using Flurl.Http;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Kiota.Abstractions;
using Microsoft.Kiota.Abstractions.Authentication;
using Microsoft.Kiota.Http.HttpClientLibrary;
using Orca;
using RestSharp;
using Call = System.Func<long, System.Threading.CancellationToken, System.Threading.Tasks.Task>;

// All users of a scenario share one client, and swallow its exceptions. With Orca's handler, the lines are those of the guide.
public sealed class ClientsLoadTest : ILoadTest
{
    public static readonly string[] Names = ["s3", "azure", "wcf", "elasticsearch", "restsharp", "kiota", "flurl", "grpc", "webrequest"];

    private Call _call = null!;
    private Uri _address = null!;
    private TimeSpan _timeout;

    // Whether the clients ask for a body, and read it as a stream if they can.
    private bool _reads;

    public async ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct)
    {
        _address = new($"http://127.0.0.1:{context.Parameters["ports"]!.Split('-')[Array.IndexOf(Names, context.Scenario)]}");
        _timeout = TimeSpan.FromSeconds(double.Parse(context.Parameters["timeout"]!, CultureInfo.InvariantCulture));
        _reads = context.Parameters["reads"] == "true";
        var handler = context.Parameters["handler"] == "shared" ? context.SharedHttpHandler : null;
        _call = context.Scenario switch
        {
            "s3" => await UseS3Async(handler, ct),
            "azure" => UseAzure(handler),
            "wcf" => UseWcf(handler),
            "elasticsearch" => UseElasticsearch(handler),
            "restsharp" => UseRestSharp(handler),
            "kiota" => UseKiota(handler),
            "flurl" => UseFlurl(handler),
            "grpc" => UseGrpc(handler),
            _ => (_, ct) => Task.Run(GetWithRedirect, ct),
        };
    }

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        await Task.WhenAny(_call(user.Iteration, ct));
        await user.ThinkAsync(TimeSpan.FromMilliseconds(100));
    }

    private async Task<Call> UseS3Async(HttpMessageHandler? handler, CancellationToken ct)
    {
        var config = new AmazonS3Config { ServiceURL = $"{_address}", ForcePathStyle = true, Timeout = _timeout, MaxErrorRetry = 1 };
        if (handler is not null)
        {
            config.HttpClientFactory = new AwsClients(handler);
        }

        var client = new AmazonS3Client(new BasicAWSCredentials("dummy", "s3cr3t-of-aws"), config);
        await Task.WhenAny(client.PutBucketAsync("setup", ct));
        if (_reads)
        {
            return async (number, ct) =>
                await DrainAsync((await client.GetObjectAsync("setup", $"photos/{number}", ct)).ResponseStream, ct);
        }

        return (number, ct) => client.PutObjectAsync(new() { BucketName = "setup", Key = $"photos/{number}", ContentBody = "tea" }, ct);
    }

    private Call UseAzure(HttpMessageHandler? handler)
    {
        var options =
            new BlobClientOptions { Retry = { MaxRetries = 1, Delay = TimeSpan.FromMilliseconds(10), NetworkTimeout = _timeout } };
        options.Diagnostics.IsTelemetryEnabled = false;
        if (handler is not null)
        {
            options.Transport = new HttpClientTransport(handler);
        }

        var photos = new BlobContainerClient(new Uri(_address, "/account/photos?sv=2024-11-04&sig=s3cr3t0f4zure"), options);
        if (_reads)
        {
            return async (number, ct) =>
                await DrainAsync(
                    (await photos.GetBlobClient($"{number}").DownloadStreamingAsync(cancellationToken: ct)).Value.Content, ct);
        }

        return (number, ct) => photos.GetBlobClient($"{number}").UploadAsync(new BinaryData("tea"), overwrite: true, ct);
    }

    private Call UseWcf(HttpMessageHandler? handler)
    {
        var factory = new ChannelFactory<IShop>(new BasicHttpBinding { SendTimeout = _timeout }, new EndpointAddress(_address));
        if (handler is not null)
        {
            factory.Endpoint.EndpointBehaviors.Add(new WcfHandler(handler));
        }

        var shop = factory.CreateChannel();
        ((IClientChannel)shop).Open();
        return (_, _) => shop.PingAsync("ping");
    }

    private Call UseElasticsearch(HttpMessageHandler? handler)
    {
        var pool = new SingleNodePool(_address);
        var settings = new ElasticsearchClientSettings(pool);
        if (handler is not null)
        {
            settings = new ElasticsearchClientSettings(pool, new HttpRequestInvoker((_, _) => handler));
        }

        var client = new ElasticsearchClient(settings.RequestTimeout(_timeout).DisableMetaHeader());
        return (_, ct) => _reads ? client.InfoAsync(ct) : client.PingAsync(ct);
    }

    private Call UseRestSharp(HttpMessageHandler? handler)
    {
        var options = new RestClientOptions(_address) { Timeout = _timeout };
        if (handler is not null)
        {
            options.ConfigureMessageHandler = _ => handler;
        }

        var client = new RestClient(options);
        if (_reads)
        {
            return async (number, ct) => await DrainAsync(await client.DownloadStreamAsync(new($"/orders/{number}"), ct), ct);
        }

        return (number, ct) => client.ExecuteAsync(new RestRequest($"/orders/{number}").AddHeader("X-Api-Key", "s3cr3t-of-rest"), ct);
    }

    private Call UseKiota(HttpMessageHandler? handler)
    {
        var http = handler is null ? KiotaClientFactory.Create() : KiotaClientFactory.Create(finalHandler: handler);
        http.Timeout = _timeout;
        var adapter = new HttpClientRequestAdapter(new AnonymousAuthenticationProvider(), httpClient: http);
        return async (number, ct) =>
        {
            var request =
                new RequestInformation { HttpMethod = Microsoft.Kiota.Abstractions.Method.GET, URI = new(_address, $"/orders/{number}") };
            await (_reads
                ? DrainAsync(await adapter.SendPrimitiveAsync<Stream>(request, null, ct), ct)
                : adapter.SendNoContentAsync(request, null, ct));
        };
    }

    private Call UseFlurl(HttpMessageHandler? handler)
    {
        var client = handler is null ? new FlurlClient($"{_address}") : new FlurlClient(new HttpClient(handler), $"{_address}");
        if (_reads)
        {
            return async (number, ct) =>
                await DrainAsync(await client.Request("orders", number).GetStreamAsync(cancellationToken: ct), ct);
        }

        return (number, ct) => client.Request("orders", number).WithTimeout(_timeout).GetAsync(cancellationToken: ct);
    }

    private Call UseGrpc(HttpMessageHandler? handler)
    {
        var bytes = Marshallers.Create<byte[]>(message => message, message => message);
        var method = new Method<byte[], byte[]>(MethodType.Unary, "shop.Shop", "Ping", bytes, bytes);
        var invoker = GrpcChannel.ForAddress(_address, new() { HttpHandler = handler }).CreateCallInvoker();
        return (_, ct) =>
            invoker.AsyncUnaryCall(method, null, new(deadline: DateTime.UtcNow + _timeout, cancellationToken: ct), []).ResponseAsync;
    }

    private void GetWithRedirect()
    {
        var request = WebRequest.CreateHttp(new Uri(_address, "/moved"));
        request.Timeout = (int)_timeout.TotalMilliseconds;
        using var response = request.GetResponse();
        if (_reads)
        {
            response.GetResponseStream().CopyTo(Stream.Null);
        }
    }

    private static async Task DrainAsync(Stream? body, CancellationToken ct)
    {
        await using (body)
        {
            await body!.CopyToAsync(Stream.Null, ct);
        }
    }
}

[ServiceContract]
public interface IShop
{
    [OperationContract]
    Task<string> PingAsync(string text);
}
