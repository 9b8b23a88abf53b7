using System.Globalization;
using System.Text;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>A chat room in simulated time, its two scenarios, and its own log. Times are in seconds of the run.</summary>
internal sealed record SimulatedRoom(int Seed)
{
    public int Drones { get; init; } = 1;

    public int Listeners { get; init; } = 4;

    public int Speakers { get; init; } = 2;

    public double Length { get; init; } = 10;

    /// <summary>Gets for how long the speakers speak. Default: as long as the others listen.</summary>
    public double? Speaking { get; init; }

    public double WarmUp { get; init; }

    public double Delay { get; init; } = 0.02;

    /// <summary>Gets the share of the messages that the room loses, and also that it repeats, and that it holds back.</summary>
    public double Faults { get; init; }

    public double SilentFrom { get; init; } = double.MaxValue;

    /// <summary>Gets when the room drops all connections. It takes none for two seconds.</summary>
    public double? RestartsAt { get; init; }

    public double ClockError { get; init; }

    /// <summary>Gets how many stamps a message has.</summary>
    public int Batch { get; init; } = 1;

    /// <summary>Gets how the room answers the handshakes of WebSockets. If it is null, listeners use a custom protocol.</summary>
    public TargetKind? Door { get; init; }

    /// <summary>Gets whether listeners connect in their iteration, and not in their start.</summary>
    public bool JoinsInIteration { get; init; }

    public (RunReport Report, RoomLog Log) Run(params string[] thresholds)
    {
        Script[] scripts =
        [
            new("listen", [Load.Users(Listeners).For(seconds: Length)], []) { LogsIn = !JoinsInIteration },
            new("speak", [Load.Users(Speakers).For(seconds: Speaking ?? Length)], []),
        ];
        Server? server = null;
        OracleRun? run = null;
        run = new(new Case([.. scripts], Door ?? new()) { Seed = Seed, Drones = Drones, WarmUp = WarmUp })
        {
            ClockError = TimeSpan.FromSeconds(ClockError),
            Tests = (scenario, time) => scenario.Name == "listen"
                ? new Listening(server ??= new(this, time, run!.Target), this)
                : new Talking(server!, Batch),
        };
        var limits =
            thresholds.Select(text => ThresholdText.Parse(text).TryGet(out var limit, out _) ? limit : throw new FormatException(text));
        return (run.Run(run.Plan with { Precision = 3, Thresholds = [.. limits] }) with { RunId = $"{this}" }, server!.Log);
    }

    private sealed class Server(SimulatedRoom room, SimulatedTime time, SimulatedTarget door)
    {
        private readonly Random _random = new(room.Seed);
        private readonly List<IMember> _members = [];
        private bool _willRestart;

        public RoomLog Log { get; } = new([], [], door.Log);

        private double Now => TimeSpan.FromTicks(time.GetTimestamp() - door.Start!.Value).TotalSeconds;

        public async ValueTask<IAsyncDisposable> JoinAsync(VirtualUser user, CancellationToken ct)
        {
            Log.Connects.Add(Now);
            if (Now >= room.RestartsAt && Now < room.RestartsAt + 2)
            {
                throw new IOException("refused");
            }

            if (room.RestartsAt is { } at && !_willRestart)
            {
                _willRestart = true;
                time.After(TimeSpan.FromSeconds(at - Now), () => _members.ToList().ForEach(member => member.Break()));
            }

            if (room.Door is null)
            {
                return Admit(new Member(user, _members));
            }

            door.Upgrade = query => Admit(new Socket(long.Parse(query[1..], CultureInfo.InvariantCulture), _members, time));
            return (await user.ConnectWebSocketAsync($"/room?{user.Id}", null, ct)).OnText(user.Received);

            T Admit<T>(T member)
                where T : IMember
            {
                _members.Add(member);
                return member;
            }
        }

        public void Say(long speaker, long number, string text)
        {
            var sent = Now;
            foreach (var member in _members.Where(_ => sent < room.SilentFrom))
            {
                var fault = (int)(_random.NextDouble() / Math.Max(room.Faults, 1e-6));
                for (var copies = fault switch { 0 => 0, 1 => 2, _ => 1 }; copies > 0; copies--)
                {
                    time.After(TimeSpan.FromSeconds(room.Delay + (fault == 2 ? 0.35 : 0)), () =>
                    {
                        if (_members.Contains(member))
                        {
                            Log.Arrivals.Add(new(member.Id, speaker, number, sent, Now));
                            member.Receive(text);
                        }
                    });
                }
            }
        }
    }

    private interface IMember
    {
        long Id { get; }

        void Receive(string text);

        void Break();
    }

    private sealed class Member : IMember, IAsyncDisposable
    {
        private readonly VirtualUser _user;
        private readonly List<IMember> _room;
        private readonly StreamMeter _meter;

        public Member(VirtualUser user, List<IMember> room) => (_user, _room, _meter) = (user, room, user.OpenStream("room", this));

        public long Id => _user.Id;

        public void Receive(string text)
        {
            _meter.Received();
            _user.Received(text);
        }

        public void Break()
        {
            _room.Remove(this);
            _meter.Fail("broken");
        }

        public ValueTask DisposeAsync()
        {
            _room.Remove(this);
            _meter.Dispose();
            return default;
        }
    }

    /// <summary>The room's end of a WebSocket. A listener writes nothing to it but its close frame.</summary>
    private sealed class Socket(long id, List<IMember> room, SimulatedTime time) : MemoryStream, IMember
    {
        private TaskCompletionSource? _arrival;
        private byte[] _unread = [];

        public long Id => id;

        public void Receive(string text)
        {
            byte[] length = text.Length < 126 ? [(byte)text.Length] : [126, (byte)(text.Length >> 8), (byte)text.Length];
            Send([0x81, .. length, .. Encoding.ASCII.GetBytes(text)]);
        }

        public void Break()
        {
            room.Remove(this);
            Send([]);
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
        {
            if (_unread.Length == 0 && room.Contains(this))
            {
                _arrival = new();
                await _arrival.Task;
            }

            var count = Math.Min(buffer.Length, _unread.Length);
            _unread.AsMemory(0, count).CopyTo(buffer);
            _unread = _unread[count..];
            return count;
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
        {
            room.Remove(this);
            time.After(TimeSpan.Zero, () => Send([0x88, 0]));
            return default;
        }

        private void Send(byte[] frame)
        {
            _unread = [.. _unread, .. frame];
            _arrival?.TrySetResult();
        }
    }

    private sealed class Listening(Server server, SimulatedRoom room) : LoadTest<IAsyncDisposable?>
    {
        protected override async ValueTask<IAsyncDisposable?> StartUserAsync(VirtualUser user, CancellationToken ct) =>
            room.JoinsInIteration ? null : await server.JoinAsync(user, ct);

        protected override async ValueTask RunAsync(VirtualUser user, IAsyncDisposable? state, CancellationToken ct)
        {
            await using var own = state is null ? await server.JoinAsync(user, ct) : null;
            await user.ListenAsync(ct);
        }
    }

    private sealed class Talking(Server server, int batch) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var stamps = Enumerable.Range(0, batch).Select(_ => $"\"{user.Stamp("chat")}\"");
            server.Say(user.Id, user.Iteration, $"[{string.Join(',', stamps)}]");
            return user.ThinkAsync(TimeSpan.FromSeconds(0.1), TimeSpan.FromSeconds(0.3));
        }
    }
}

/// <summary>When users tried to connect to a room, and which messages it delivered.</summary>
internal sealed record RoomLog(List<double> Connects, List<Arrival> Arrivals, List<Served> Handshakes);

internal sealed record Arrival(long Listener, long Speaker, long Number, double Sent, double Arrived);
