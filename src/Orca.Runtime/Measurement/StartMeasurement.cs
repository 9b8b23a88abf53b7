using System.Globalization;

namespace Orca.Measurement;

/// <summary>The users of a test that has a start. Each counts once, however often it tries.</summary>
internal sealed class StartMeasurement : IMeasured<StartMeasurement>
{
    public long Tried;

    public long Started;

    /// <summary>What a failed start took from feeds, such as <c>row 4 of users.csv</c>.</summary>
    public string? Rows;

    /// <summary>The request of one failed start, or null.</summary>
    public ErrorCount? Shown;

    public static FigureList<StartMeasurement> Figures { get; } = new FigureList<StartMeasurement>()
        .Count(2, static users => ref users.Tried)
        .Count(3, static users => ref users.Started)
        .Parts(4, static users => users.Errors)
        .Text(5, static users => ref users.Rows)
        .Part(6, static users => ref users.Shown);

    /// <summary>The errors of first attempts, by kind.</summary>
    public Dictionary<string, ErrorCount> Errors { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Gets or sets <see cref="Shown"/> as a request.</summary>
    public SeenRequest? Request
    {
        get => Shown is { Facts: { Request: { } request } facts }
            ? new(request, Body: facts.Message ?? "", Detail: Shown.Example)
            {
                Status = int.TryParse(facts.Cause, CultureInfo.InvariantCulture, out var status) ? status : null,
            }
            : null;
        set => Shown = value is null ? null : new(1, value.Request)
        {
            Facts = new() { Request = value.Request, Cause = value.Status?.ToString(CultureInfo.InvariantCulture), Message = value.Body },
            Example = value.Detail,
        };
    }

    public static StartMeasurement Create(int precision) => new();
}
