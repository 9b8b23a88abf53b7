namespace Orca.Compare.Tools;

/// <summary>A swarm whose only drone has the generator's processor. Redis and the leader share the target's.</summary>
internal sealed class OneDrone : IDisposable
{
    private readonly int _port = Nginx.FreePort();
    private readonly Installation _orca;
    private readonly Observed _redis;

    /// <summary>Starts Redis and the drone. The prefix is a command that starts the drone's.</summary>
    public OneDrone(Installation orca, string prefix = "")
    {
        _orca = orca;
        _redis = new($"redis-server --bind 127.0.0.1 --port {_port} --save ''", Machine.Target, orca.Folder);
        var packages = $"--allow load --feed {orca.Folder}/feed --cache {orca.Folder}/drone";
        Drone = new($"{prefix} {orca.Tool} drone --redis 127.0.0.1:{_port} {packages}", folder: orca.Folder);
    }

    public Observed Drone { get; }

    /// <summary>Starts a leader for <c>load.cs</c>.</summary>
    public Observed Lead(string options) =>
        new($"{_orca.Tool} run load.cs --redis 127.0.0.1:{_port} --push {_orca.Folder}/feed {options}", Machine.Target, _orca.Folder);

    public void Dispose()
    {
        Drone.Dispose();
        _redis.Dispose();
    }
}
