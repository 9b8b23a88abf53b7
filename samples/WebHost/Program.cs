using Orca.Hosting;
using WebHost;

var builder = WebApplication.CreateBuilder(args);
var address = new Uri(builder.Configuration["urls"] ?? "http://localhost:5080");
builder.WebHost.UseUrls(address.OriginalString);

var teams = new Teams(builder.Configuration.GetSection("Teams").Get<Dictionary<string, Team>>() ?? [], address);
builder.Services.AddSingleton(teams).AddAuthorization().AddHostedService<NightlyRun>();
SampleLogin.AddTo(builder);

// The sample's package keeps its version when you edit the test, so it must not stay in a cache.
var cache = Directory.CreateTempSubdirectory("orca-sample-");
var orca = builder.AddOrcaRunner(options =>
{
    options.NuGetConfigRoot ??= Path.Combine(builder.Environment.ContentRootPath, "feeds");
    options.Cache ??= cache.FullName;
    options.KeepRuns ??= TimeSpan.FromDays(90);
    options.AllowDelete = true;
}).Authorize(teams.Allow).ShowRuns((user, run) => run.Team is { } team && user.IsInRole(team));
builder.AddOrcaDashboard(dashboard => dashboard.BackLink = "/");

if (builder.Configuration.GetSection("Orca:Redis").Exists())
{
    builder.AddOrcaRunner(options =>
    {
        options.HandOverRuns = true;
        options.QueueTimeout ??= TimeSpan.FromHours(2);
    }).UseRedis();
}

if (builder.Configuration.GetSection("Orca:Elasticsearch").Exists())
{
    orca.AddElasticsearch();
}

var app = builder.Build();
app.UseFileServer();
app.MapHealthChecks("/health", new() { Predicate = check => check.Tags.Contains("live") });
app.MapPost("/login", SampleLogin.SignInAsync);
app.MapOrcaDashboard("/load").RequireAuthorization();

var runs = app.MapGroup("/runs").RequireAuthorization();
runs.MapPost("/", RunEndpoints.StartAsync);
runs.MapGet("/{id}", RunEndpoints.WaitAsync);
runs.MapDelete("/{id}", RunEndpoints.StopAsync);

// The systems under load.
app.MapGet("/{team}/hello", (string? name) => $"Hello, {name}");

await app.RunAsync();
cache.Delete(recursive: true);
