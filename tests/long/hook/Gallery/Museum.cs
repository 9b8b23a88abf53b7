using Microsoft.EntityFrameworkCore;

namespace Gallery;

internal sealed class Museum(IConfiguration settings) : DbContext
{
    public DbSet<Picture> Pictures => Set<Picture>();

    public bool IsSlow => settings["SLOW"] == "yes";

    public async Task SeedAsync()
    {
        await Database.EnsureDeletedAsync();
        await Database.EnsureCreatedAsync();
        AddRange(Enumerable.Range(0, 101).Select(number => new Picture
        {
            Title = $"hunter{number}",
            Year = 1900 + number,
            Tags = [new(), new(), new()],
            Loans = [new(), new(), new()],
            Prints = [new(), new(), new()],
        }));
        await SaveChangesAsync();
        if (Database.IsNpgsql())
        {
            await Database.ExecuteSqlRawAsync("CREATE SEQUENCE tickets");
        }
    }

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => _ = settings["DRIVER"] switch
    {
        "postgres" => optionsBuilder.UseNpgsql(settings["DATABASE"]),
        "mariadb" => optionsBuilder.UseMySql(settings["DATABASE"], new MariaDbServerVersion("10.11")),
        _ => optionsBuilder.UseSqlite(settings["DATABASE"]),
    };

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        if (!IsSlow)
        {
            modelBuilder.Entity<Picture>().HasIndex(picture => picture.Title);
            modelBuilder.Entity<Picture>().HasIndex(picture => picture.Year);
        }
    }
}

internal sealed class Picture
{
    public int Id { get; set; }

    public string Title { get; set; } = "";

    public int Year { get; set; }

    public List<Tag> Tags { get; set; } = [];

    public List<Loan> Loans { get; set; } = [];

    public List<Print> Prints { get; set; } = [];
}

internal sealed record Tag(int Id = 0);

internal sealed record Loan(int Id = 0);

internal sealed record Print(int Id = 0);
