using System.Runtime.InteropServices;
using Orca.Hosting.Leaders;

namespace Orca.Tool.Commands;

/// <summary>Turns Ctrl-C and the signals that end a process into a token, so that a command can save its work first.</summary>
internal sealed class Interruption : IDisposable
{
    private readonly CancellationTokenSource _ended;
    private readonly PosixSignalRegistration[] _signals;
    private readonly HangUp _hangUp;
    private readonly List<CancellationTokenSource> _phases = [];

    public Interruption(CancellationToken ct)
    {
        _ended = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Renew();
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM];
        _signals = [.. signals.Select(signal => PosixSignalRegistration.Create(signal, Stop))];
        _hangUp = new(_ended.Cancel);
    }

    public CancellationToken Token => _phases[^1].Token;

    /// <summary>Gets whether the process must end, which Ctrl-C doesn't demand.</summary>
    public bool MustEnd => _ended.IsCancellationRequested;

    /// <summary>Forgets an earlier Ctrl-C, but no other signal.</summary>
    public void Renew() => _phases.Add(CancellationTokenSource.CreateLinkedTokenSource(_ended.Token));

    public void Dispose()
    {
        _hangUp.Dispose();
        Array.ForEach(_signals, signal => signal.Dispose());
        _phases.ForEach(phase => phase.Dispose());
        _ended.Dispose();
    }

    private void Stop(PosixSignalContext context)
    {
        context.Cancel = true;
        (context.Signal == PosixSignal.SIGINT ? _phases[^1] : _ended).Cancel();
    }
}
