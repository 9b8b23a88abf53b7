using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Plans;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Configuration;

/// <summary>Validates the options of this host once, and keeps all problems.</summary>
/// <remarks>ValidateOnStart would throw, which ends a host that calls RunAsync with stack traces instead of exit code 2.</remarks>
internal sealed class OptionsCheck(IServiceProvider services)
{
    private readonly Lazy<Problem[]> _problems = new(() => [.. Validate<OrcaOptions>(services), .. Validate<RedisOptions>(services)]);

    public IReadOnlyList<Problem> Problems => _problems.Value;

    /// <summary>Finds the problems of Orca's options, and of all others that a host validates at its start.</summary>
    public static List<Problem> FindAll(IServiceProvider services)
    {
        List<Problem> problems = [.. services.GetService<OptionsCheck>()?.Problems ?? []];
        try
        {
            // Validates other options before the start of the host, which would log invalid ones as a crash.
            services.GetService<IStartupValidator>()?.Validate();
        }
        catch (Exception e) when (GetProblems(e) is { Length: > 0 } more)
        {
            problems.AddRange(more);
        }

        return problems;
    }

    // A value of the wrong type causes an InvalidOperationException, whose message names the option.
    public static Problem[] GetProblems(Exception exception) => exception switch
    {
        OptionsValidationException invalid => [.. invalid.Failures.Select(failure => new Problem(failure))],
        AggregateException several => [.. several.InnerExceptions.SelectMany(GetProblems)],
        InvalidOperationException => [new(exception.Message)],
        _ => [],
    };

    /// <summary>Returns a message for each key of a configuration section that isn't an option.</summary>
    public static IEnumerable<string> FindUnknownKeys<TOptions>(IConfiguration configuration, string section, params string[] subsections)
    {
        string[] known = [.. typeof(TOptions).GetProperties().Select(option => option.Name), .. subsections];
        return configuration.GetSection(section).GetChildren().Select(child => child.Key)
            .Where(key => !known.Contains(key, StringComparer.OrdinalIgnoreCase))
            .Select(key => $"{section}:{key} isn't an option. {NearestName.Advice(key, known)}");
    }

    private static Problem[] Validate<TOptions>(IServiceProvider services)
        where TOptions : class
    {
        try
        {
            _ = services.GetRequiredService<IOptions<TOptions>>().Value;
            return [];
        }
        catch (Exception e) when (GetProblems(e) is { Length: > 0 } problems)
        {
            return problems;
        }
    }
}
