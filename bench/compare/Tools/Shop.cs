using System.IO.Compression;
using System.Text;

namespace Orca.Compare.Tools;

/// <summary>What nginx serves for the rows on real work, and the scripts with which the peers do the same work.</summary>
internal static class Shop
{
    public static readonly string Token = new('t', 800);

    private static readonly string Items =
        $"[{string.Join(',', Enumerable.Range(0, 40).Select(i => $$"""{"id":{{i}},"name":"Green tea {{i}}","price":{{i}}.95}"""))}]";

    // With ssi, nginx doesn't know a body's length, and sends chunks.
    // nginx refuses a POST to a file, and its page for that error is the answer of the gRPC call.
    public static string Locations(string folder) => $$"""
        root {{folder}}; open_file_cache max=10; sendfile on;
        location = /page { default_type text/html; add_header Set-Cookie session=0123456789abcdef; }
        location = /items { default_type application/json; }
        location = /length { default_type application/json; return 200 '{{Items}}'; }
        location = /chunks { default_type application/json; return 200 '{{Items}}'; ssi on; ssi_types *; }
        location = /catalog { default_type application/json; add_header Content-Encoding gzip; }
        location = /film { }
        location = /order { client_max_body_size 10m; default_type application/json; return 200 '{"id":1}'; }
        location = /token { default_type application/json; return 200 '{"access_token":"{{Token}}","expires_in":3600}'; }
        location = /download { }
        location = /zipped { default_type text/html; add_header Content-Encoding gzip; }
        location = /shop.Shop/Check { error_page 405 =200 /empty; alias {{folder}}/empty; }
        location = /empty { default_type application/grpc; add_trailer grpc-status 0; }
        """;

    public static async Task WriteAsync(string folder)
    {
        var random = new Random(1);
        var lines = Enumerable.Range(0, 240)
            .Select(i => $"<li><a href=\"/item/{random.Next(100_000, 999_999)}\">Green tea {i:000}</a></li>\n");
        var page = Encoding.ASCII.GetBytes($"<title>Shop</title>{string.Concat(lines)}");
        await File.WriteAllBytesAsync($"{folder}/page", page);
        await File.WriteAllTextAsync($"{folder}/items", Items);
        await File.WriteAllBytesAsync($"{folder}/download", new byte[200_000]);
        await File.WriteAllBytesAsync($"{folder}/empty", new byte[5]);
        await File.WriteAllBytesAsync($"{folder}/film", new byte[50_000_000]);
        await WriteZippedAsync($"{folder}/zipped", page);
        var catalog = Enumerable.Range(0, 4_000).Select(i => $$"""{"id":{{i}},"name":"Tea {{random.Next()}}","price":{{i % 90}}.95}""");
        await WriteZippedAsync($"{folder}/catalog", Encoding.ASCII.GetBytes($"[{string.Join(',', catalog)}]"));
        await File.WriteAllTextAsync($"{folder}/visit.lua", """
            local cookie, turn, visit = { Cookie = "session=0123456789abcdef" }, 0, {}
            function init() visit = { wrk.format("GET", "/page", cookie), wrk.format("GET", "/items", cookie),
              wrk.format("POST", "/order", cookie, string.rep("x", 1000)) } end
            function request() turn = turn + 1; return visit[turn % 3 + 1] end
            """);
        await File.WriteAllTextAsync($"{folder}/visit.js", """
            import http from 'k6/http';
            import { check, group } from 'k6';
            const order = { note: 'x'.repeat(1000) };
            export default () => {
              group('page', () => check(http.get(__ENV.URL + 'page'), { 'has a title': r => r.body.includes('<title>') }));
              group('items', () => check(http.get(__ENV.URL + 'items'), { 'has 40 items': r => r.json().length === 40 }));
              group('order', () => http.post(__ENV.URL + 'order', JSON.stringify(order)));
            };
            """);
        await File.WriteAllTextAsync($"{folder}/get.js", """
            import http from 'k6/http';
            export default () => http.get(__ENV.URL);
            """);
        await File.WriteAllTextAsync($"{folder}/rate.js", """
            import http from 'k6/http';
            const load = { executor: 'constant-arrival-rate', rate: +__ENV.RATE, duration: `${__ENV.SECONDS}s`, preAllocatedVUs: 20 };
            export const options = { scenarios: { load } };
            export default () => http.get(__ENV.URL);
            """);
        await File.WriteAllTextAsync($"{folder}/browse.js", """
            import http from 'k6/http';
            import { sleep } from 'k6';
            export default () => { http.get(__ENV.URL); sleep(1 + 8 * Math.random()); };
            """);
        await File.WriteAllTextAsync($"{folder}/shop.proto", """
            syntax = "proto3"; package shop; message Empty {} service Shop { rpc Check (Empty) returns (Empty); }
            """);
        await File.WriteAllTextAsync($"{folder}/grpc.js", """
            import grpc from 'k6/net/grpc';
            const client = new grpc.Client();
            client.load([], 'shop.proto');
            export default () => {
              if (__ITER === 0) client.connect(__ENV.URL.split('/')[2]);
              client.invoke('shop.Shop/Check', {});
            };
            """);

        // nginx's worker is another user.
        await Command.RunAsync($"chmod -R a+rX {folder}", Machine.All);
    }

    private static async Task WriteZippedAsync(string file, byte[] content)
    {
        await using var zipped = new GZipStream(File.Create(file), CompressionLevel.Optimal);
        await zipped.WriteAsync(content);
    }
}
