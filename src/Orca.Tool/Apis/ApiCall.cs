using Microsoft.OpenApi;
using Orca.Execution.Requests;
using Orca.Plans.FileFormat;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>An operation with the values of its parameters, those of its path first.</summary>
internal sealed record ApiCall(ApiOperation Operation, List<Argument> Arguments)
{
    private static readonly NamedValue AcceptsJson = new("Accept", "application/json");

    public CallBody? Body { get; init; }

    /// <summary>Gets the address that the rehearsal asks for.</summary>
    public string Address =>
        (this with { Arguments = Arguments.ConvertAll(one => one with { Value = one.Text }) }).ToStep().Address.Key;

    public IEnumerable<(string Name, string Value)> Headers =>
        InHeaders.Select(one => (one.Parameter.Name, one.Text)).Concat(Accepts.Select(header => (header.Name, header.Value.Key)));

    private IEnumerable<Argument> InHeaders => Arguments.Where(one => one.Parameter.IsInHeader && HttpReader.IsToken(one.Parameter.Name));

    // Where JSON is one of several types, a server can prefer another.
    private NamedValue[] Accepts =>
        Operation.Types.Contains(AcceptsJson.Value.Key) && !Operation.Types.TrueForAll(ApiOperation.IsJson) ? [AcceptsJson] : [];

    public CallStep ToStep()
    {
        var path = Operation.Fill([.. Arguments.Select(one => one.InAddress)]);
        var query = Arguments.Skip(Operation.InPath.Count).Where(one => !one.Parameter.IsInHeader)
            .SelectMany((one, i) => (Value[])[$"{(i == 0 ? '?' : '&')}{Uri.EscapeDataString(one.Parameter.Name)}=", one.InAddress]);
        return new(Operation.Method, Value.Join([path, .. query]), Body, OpensPage: false, Operation.Topic)
        {
            Number = Operation.Number,
            Headers = [.. InHeaders.Select(one => new NamedValue(one.Parameter.Name, one.Value)), .. Accepts],
        };
    }
}

/// <summary>How a test gets a parameter's value, and its text in the rehearsal.</summary>
internal sealed record Argument(ApiParameter Parameter, Value Value, string Text)
{
    /// <summary>Gets the place in a response that it comes from, or null.</summary>
    public Field? Field { get; init; }

    public Value InAddress => Value switch
    {
        Literal => Uri.EscapeDataString(Text),
        Variable when Text is not "" && Text == Uri.EscapeDataString(Text) => Value,
        Variable when Samples.TypeOf(Parameter.Schema) == JsonSchemaType.Integer || Samples.FormatOf(Parameter.Schema) == "uuid" => Value,
        _ => new Encoded(Value, PartEncoding.Percent),
    };

    public static Argument Of(ApiParameter parameter, Field field) =>
        new(parameter, field.ReadFor(parameter), field.Text) { Field = field };
}
