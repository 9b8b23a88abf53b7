namespace Orders;

/// <summary>Writes a line for each saved thing to the file in the setting 'store', and has 200 articles.</summary>
public sealed class Store(IConfiguration configuration)
{
    public const int ArticleCount = 200;

    private readonly Lock _lock = new();

    public static async Task<Article[]> ReadAsync(int skip, int take, CancellationToken cancellationToken = default)
    {
        await Task.Delay(100, cancellationToken);
        return [.. Enumerable.Range(1, ArticleCount).Skip(skip).Take(take)
            .Select(number => new Article($"Article {number:000}", number * 3))];
    }

    public void Save(Order order) =>
        Write($"{order.Customer}|{order.Quantity}|{order.Express}|{order.Product}|{order.Delivery:yyyy-MM-dd}");

    public void Reserve(Order order, Article article) => Write($"{order.Customer}|{article.Name}");

    private void Write(string line)
    {
        lock (_lock)
        {
            File.AppendAllLines(configuration["store"] ?? "store.txt", [line]);
        }
    }
}

public sealed record Article(string Name, int Price);
