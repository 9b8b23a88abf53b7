using System.Diagnostics.CodeAnalysis;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Lists the values that a parameter can get, the most likely first.</summary>
/// <param name="given">The values of <c>--param</c>.</param>
/// <param name="login">The login, whose secrets go into each query.</param>
internal sealed class ApiValues(Dictionary<string, string> given, ApiLogin login)
{
    // The rating of a document's example: a field with a fitting name from a related response is better.
    private const int OfExample = 70;

    private static readonly string[] SetByOrca = ["Accept", "Authorization", "Content-Length", "Content-Type", "Host"];

    private readonly Dictionary<string, TestParameter> _parameters = [];

    /// <summary>Gets the values of the responses so far.</summary>
    public List<Field> Fields { get; } = [];

    public IEnumerable<Argument> OfLogin => login.InQuery.Select(
        one => new Argument(new(one.Name, Own: null, Before: ""), one.Secret, OneUser.FindSecret(one.Secret.Name) ?? ""));

    /// <summary>Returns false for a text that would make a path lead elsewhere, even to another host.</summary>
    public static bool IsUsable([NotNullWhen(true)] string? text) => text?.Trim('.') is [_, ..];

    /// <summary>Lists what an operation needs beside its path and the login.</summary>
    public IEnumerable<ApiParameter> ListRequired(ApiOperation operation) => operation.Required
        .Where(one => !login.Sends(one.Name) && !(one.IsInHeader && SetByOrca.Contains(one.Name, StringComparer.OrdinalIgnoreCase)));

    public List<Argument> List(ApiOperation operation, ApiParameter wanted)
    {
        var (isInPath, example) = (operation.InPath.Contains(wanted), Samples.FindGiven(wanted));
        var name = ApiLogin.NameSecret(wanted.Name);
        if (Credentials.IsName(wanted.Name) && (OneUser.HasSecret(name) || (!isInPath && example is null)))
        {
            return [new(wanted, new Secret(name), OneUser.FindSecret(name) ?? "")];
        }

        if (FindGiven(wanted) is { } text)
        {
            return [AsParameter(wanted, text)];
        }

        var rated = Fields.Select(field => (Rating: IsLinked(field, operation, wanted) ? 1_000 : field.Rate(wanted), Field: field))
            .Where(one => one.Rating is not null).Select(one => (one.Rating, Argument: Argument.Of(wanted, one.Field))).ToList();
        if (IsUsable(example))
        {
            rated.Add((isInPath && !Samples.IsEnum(wanted.Schema) ? OfExample : 500, new(wanted, example, example)));
        }

        var sample = Samples.TextOf(new Samples(isAnswer: false).Of(wanted.Schema));
        var guess = AsParameter(wanted, IsUsable(sample) ? sample : "1");
        return [.. rated.OrderByDescending(one => one.Rating).Select(one => one.Argument).DistinctBy(one => one.Text).Take(4), guess];
    }

    private static bool IsLinked(Field field, ApiOperation operation, ApiParameter wanted) => field.Source.Links.Where(operation.IsEndOf)
        .SelectMany(link => link.Parameters?.Where(one => one.Key == wanted.Name || one.Key == $"path.{wanted.Name}") ?? [])
        .Any(one => one.Value.Expression?.Expression == $"$response.body#/{string.Join('/', field.Keys)}");

    private string? FindGiven(ApiParameter wanted) => given.GetValueOrDefault(wanted.Option) ?? given.GetValueOrDefault(wanted.Name);

    private Argument AsParameter(ApiParameter wanted, string text)
    {
        var key = $"{wanted.Before} {wanted.Name}";
        if (!_parameters.TryGetValue(key, out var parameter))
        {
            var name = Enumerable.InfiniteSequence(2, 1).Select(number => $"{wanted.Option}{number}").Prepend(wanted.Option)
                .First(free => !_parameters.Values.Any(other => other.Name == free));
            var origin = FindGiven(wanted) is null ? "A guess" : "From --param";
            parameter = new(name, text, $"{origin} for '{wanted.Name}' of {wanted.Before}/. Change it with --{name}.");
            _parameters[key] = parameter;
        }

        return new(wanted, parameter, parameter.Default);
    }
}
