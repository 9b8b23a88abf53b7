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

    /// <summary>Lists what an operation needs beside its path and the login.</summary>
    public IEnumerable<ApiParameter> ListRequired(ApiOperation operation) => operation.Required
        .Where(one => !login.Sends(one.Name) && !(one.IsInHeader && SetByOrca.Contains(one.Name, StringComparer.OrdinalIgnoreCase)));

    public List<Argument> List(ApiOperation operation, ApiParameter wanted)
    {
        var (isInPath, example) = (operation.InPath.Contains(wanted), Samples.FindGiven(wanted));
        if (!isInPath && Credentials.IsName(wanted.Name))
        {
            var name = ApiLogin.NameSecret(wanted.Name);
            return [new(wanted, new Secret(name), OneUser.FindSecret(name) ?? "")];
        }

        if (given.TryGetValue(wanted.Name, out var text))
        {
            return [AsParameter(wanted, text)];
        }

        var rated = Fields.Select(field => (Rating: IsLinked(field, operation, wanted) ? 1_000 : field.Rate(wanted), Field: field))
            .Where(one => one.Rating is not null).Select(one => (one.Rating, Argument: Argument.Of(wanted, one.Field))).ToList();
        if (example is [_, ..] && example.Trim('.') is not "")
        {
            rated.Add((isInPath && !Samples.IsEnum(wanted.Schema) ? OfExample : 500, new(wanted, example, example)));
        }

        var guess = AsParameter(wanted, Samples.TextOf(new Samples(isAnswer: false).Of(wanted.Schema)) ?? "1");
        return [.. rated.OrderByDescending(one => one.Rating).Select(one => one.Argument).DistinctBy(one => one.Text).Take(4), guess];
    }

    private static bool IsLinked(Field field, ApiOperation operation, ApiParameter wanted) => field.Source.Links.Where(operation.IsEndOf)
        .SelectMany(link => link.Parameters?.Where(one => one.Key == wanted.Name || one.Key == $"path.{wanted.Name}") ?? [])
        .Any(one => one.Value.Expression?.Expression == $"$response.body#/{string.Join('/', field.Keys)}");

    private Argument AsParameter(ApiParameter wanted, string text)
    {
        var key = $"{wanted.Before} {wanted.Name}";
        if (!_parameters.TryGetValue(key, out var parameter))
        {
            // No option of Orca has such a name.
            var stem = $"{Plain(wanted.Name, "value")}-of-{Plain(wanted.Topic, "api")}";
            var name = Enumerable.InfiniteSequence(2, 1).Select(number => $"{stem}{number}").Prepend(stem)
                .First(free => !_parameters.Values.Any(other => other.Name == free));
            var origin = given.ContainsKey(wanted.Name) ? "From --param" : "A guess";
            parameter = new(name, text, $"{origin} for '{wanted.Name}' of {wanted.Before}/. Change it with --{name}.");
            _parameters[key] = parameter;
        }

        return new(wanted, parameter, parameter.Default);

        static string Plain(string name, string instead) =>
            string.Concat(name.Where(char.IsAsciiLetterOrDigit).Take(30)).ToLowerInvariant() is [_, ..] plain ? plain : instead;
    }
}
