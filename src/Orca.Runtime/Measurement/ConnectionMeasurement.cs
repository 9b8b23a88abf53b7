using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>The measurements of the connections that a scenario opened.</summary>
internal sealed class ConnectionMeasurement(int precision) : IMeasured<ConnectionMeasurement>
{
    public Histogram Dns = new(precision);

    /// <summary>Times of the TCP handshake, one for each connection.</summary>
    public Histogram Connect = new(precision);

    public Histogram Tls = new(precision);

    public static FigureList<ConnectionMeasurement> Figures { get; } = new FigureList<ConnectionMeasurement>()
        .Histogram(2, static connections => ref connections.Dns)
        .Histogram(3, static connections => ref connections.Connect)
        .Histogram(4, static connections => ref connections.Tls);

    public static ConnectionMeasurement Create(int precision) => new(precision);
}
