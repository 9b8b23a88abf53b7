using Microsoft.EntityFrameworkCore;

namespace Gallery;

/// <summary>Each endpoint has one regression if SLOW is set, and none of those adds a query. Tags tell their queries apart.</summary>
internal static class Regressions
{
    private static readonly HttpClient Client = new();

    public static async Task<int> PageAsync(Museum museum)
    {
        var pictures = museum.Pictures.TagWith("of_page").OrderBy(picture => picture.Id);
        return (await (museum.IsSlow ? pictures : pictures.Take(10)).ToListAsync()).Take(10).Count();
    }

    public static async Task<int> JoinAsync(Museum museum)
    {
        var pictures = museum.Pictures.TagWith("of_join").Where(picture => picture.Id <= 3)
            .Include(picture => picture.Tags).Include(picture => picture.Loans).Include(picture => picture.Prints);
        return (await (museum.IsSlow ? pictures.AsSingleQuery() : pictures.AsSplitQuery()).ToListAsync()).Count;
    }

    // Without its index, the database can read the whole primary key with a filter.
    public static async Task<int> SearchAsync(Museum museum, string title = "hunter2") =>
        (await museum.Pictures.TagWith("of_search").OrderBy(picture => picture.Id).FirstAsync(picture => picture.Title == title)).Year;

    public static async Task<int> NewestAsync(Museum museum) =>
        (await museum.Pictures.TagWith("of_newest").OrderByDescending(picture => picture.Year).Take(5).ToListAsync()).Count;

    public static async Task<int> EmptyAsync(Museum museum) =>
        (await museum.Pictures.TagWith("of_empty").Where(picture => picture.Year % 7 == 8).ToListAsync()).Count;

    public static async Task<int> BytesAsync(Museum museum)
    {
        await Task.Yield();
        return await Task.Run(() => Pad(museum.IsSlow ? 300 : 200));
    }

    public static string Response(Museum museum) => new('x', museum.IsSlow ? 30_000 : 600);

    public static async Task<int> BlockAsync(Museum museum) => museum.IsSlow ? WaitAsync().Result : await WaitAsync();

    public static async Task<int> CallsAsync(Museum museum, HttpRequest request)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = museum.IsSlow ? 1 : 3 };
        await Parallel.ForAsync(0, 3, options, async (_, ct) => await Client.GetStringAsync($"http://{request.Host}/wait", ct));
        return 3;
    }

    public static async Task<int> WaitAsync()
    {
        await Task.Delay(5);
        return 0;
    }

    private static int Pad(int count) => new int[count].Select(_ => new byte[1000]).ToList().Count;
}
