using System.Globalization;
using System.Runtime.CompilerServices;

namespace Bookshop;

/// <summary>Work without a database. The script finds the right line of each piece by its comment.</summary>
public sealed class Chores(IConfiguration settings, IHttpClientFactory clients)
{
    private readonly string? _more = settings["more"];

    public static int Parse(string text)
    {
        try
        {
            return int.Parse(text, CultureInfo.InvariantCulture); // parse
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return 0;
        }
    }

    public async Task QuoteAsync(HttpRequest request)
    {
        using var client = clients.CreateClient();
        for (var done = 0; done < (_more == "quote" ? 5 : 2); done++)
        {
            await client.GetStringAsync($"http://127.0.0.1:{request.HttpContext.Connection.LocalPort}/empty"); // quote
        }
    }

    public async Task<int> ParseAsync()
    {
        var first = Parse("one");
        await Task.Delay(1);
        return first + await Task.Run(() => Parse("two") + Parse(_more == "parse" ? "three" : "3"));
    }

    // Inlined into the code that ASP.NET Core generates, it would be on no stack.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public string Pad() => Convert.ToHexString(Keep(new byte[_more == "report" ? 60_000 : 16]), 0, 16); // report

    private static byte[] Keep(byte[] bytes)
    {
        GC.KeepAlive(bytes);
        return bytes;
    }
}
