using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Orca.Tests.Oracles;

/// <summary>How a target behaves. Times are in seconds; those of its faults count from the start of the load.</summary>
internal sealed record TargetKind
{
    public double Latency { get; init; } = 0.02;

    /// <summary>Gets the most time that is added at random.</summary>
    public double Jitter { get; init; }

    /// <summary>Gets how many requests it finishes in a second, one after the other; 0 without a queue.</summary>
    public double Capacity { get; init; }

    /// <summary>Gets whether all open requests share the <see cref="Capacity"/>, as on a link or a processor, and don't queue.</summary>
    public bool Shares { get; init; }

    /// <summary>Gets whether it answers at once if it has seen the request's query before.</summary>
    public bool Caches { get; init; }

    /// <summary>Gets which requests take <see cref="Outlier"/>: every n-th, or none for 0.</summary>
    public int OutlierEvery { get; init; }

    public double Outlier { get; init; }

    /// <summary>Gets the only path that has outliers or a queue; all have if it is null.</summary>
    public string? SlowPath { get; init; }

    /// <summary>Gets how much the latency grows in each second.</summary>
    public double Drift { get; init; }

    /// <summary>Gets until when requests take half a second longer.</summary>
    public double ColdTo { get; init; } = -1e6;

    /// <summary>Gets the standard deviation of the latency's logarithm, which gives it a long tail.</summary>
    public double Tail { get; init; }

    /// <summary>Gets the paths that answer <see cref="Status"/>, separated by spaces; <c>*</c> stands for all.</summary>
    public string Failing { get; init; } = "";

    /// <summary>Gets the status of a failure; 0 refuses the connection.</summary>
    public int Status { get; init; } = 500;

    /// <summary>Gets where it closes the connection of a request that fails, in place of answering <see cref="Status"/>.</summary>
    public Break Breaks { get; init; }

    /// <summary>Gets how long after its headers the body of a success ends.</summary>
    public double BodyTime { get; init; }

    /// <summary>Gets whether a body that is slow or broken has no declared length.</summary>
    public bool IsChunked { get; init; }

    /// <summary>Gets whether it never answers the query <c>?hang</c>.</summary>
    public bool Hangs { get; init; }

    /// <summary>Gets whether it redirects all requests to its login page.</summary>
    public bool WantsLogin { get; init; }

    public bool FailsAtOnce { get; init; }

    /// <summary>Gets whether each answer sets a cookie that names its line in the log.</summary>
    public bool SetsCookies { get; init; }

    public int FailsEvery { get; init; } = 1;

    public double FailsFrom { get; init; }

    public double FailsTo { get; init; } = 1e6;

    public double FrozenFrom { get; init; } = 1e6;

    public double FrozenTo { get; init; } = 1e6;

    /// <summary>Gets the time from which it refuses connections.</summary>
    public double DeadFrom { get; init; } = 1e6;

    public double DeadTo { get; init; } = 1e6;
}

internal enum Break
{
    None,
    BeforeHeaders,
    InBody,
}

/// <summary>A line in the log of a target.</summary>
internal sealed record Served(string Path, string Query, double Arrived, int Status)
{
    /// <summary>Gets or sets when the headers left; null if nobody waited for it that long.</summary>
    public double? Answered { get; set; }

    /// <summary>Gets or sets when the target was done with it, also by closing or refusing its connection.</summary>
    public double? Done { get; set; }

    /// <summary>Gets or sets the cookie that came with the request.</summary>
    public string? Cookie { get; set; }

    public string? SetCookie { get; set; }

    public Break Break { get; init; }
}

/// <summary>A server in memory that keeps a log. Without a start, its time begins with the first request.</summary>
internal sealed class SimulatedTarget(TargetKind kind, TimeProvider clock, int seed = 0) : HttpMessageHandler
{
    private readonly Random _random = new(seed);
    private readonly HashSet<string> _cached = [];
    private readonly Dictionary<string, int> _calls = [];
    private readonly SharedCapacity _shared = new(kind.Capacity, clock);
    private double _busyUntil = double.MinValue;

    /// <summary>Gets or sets the timestamp at which the load starts. Each run finds the queue empty.</summary>
    public long? Start { get; set => (field, _busyUntil) = (value, double.MinValue); }

    public List<Served> Log { get; } = [];

    /// <summary>Gets the path and the <c>traceparent</c> of each request that had one.</summary>
    public List<(string Path, string Header)> Traced { get; } = [];

    /// <summary>Gets or sets what takes over a WebSocket after its handshake. It gets the query.</summary>
    public Func<string, Stream> Upgrade { get; set; } = _ => Stream.Null;

    private double Now => clock.GetElapsedTime(Start ??= clock.GetTimestamp()).TotalSeconds;

    public async Task<Served> ServeAsync(string path, string query, string? cookie, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        var (served, wait) = Accept(path, query);
        served.Cookie = cookie;
        if (kind.Shares)
        {
            await _shared.ServeAsync().WaitAsync(ct);
        }

        await WaitAsync(kind.Hangs && query == "?hang" ? 1e6 : wait, ct);
        served.Done = Now;
        if (served.Break == Break.BeforeHeaders)
        {
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "An error occurred while sending the request.", Ended());
        }

        if (served.Status == 0)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
        }

        served.Answered = Now;
        return served;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        if (request.Headers.TryGetValues("traceparent", out var values))
        {
            Traced.Add((request.RequestUri!.AbsolutePath, values.Single()));
        }

        var served = await ServeAsync(request.RequestUri!.AbsolutePath, request.RequestUri.Query, Header("Cookie"), ct);
        var response = served.Status == 200 && Header("Upgrade") is not null
            ? Switch(Header("Sec-WebSocket-Key"), served.Query)
            : new((HttpStatusCode)served.Status) { Content = CreateBody(served) };
        response.Headers.Location = served.Status == 302 ? new("/login", UriKind.Relative) : null;
        if (served.SetCookie is not null)
        {
            response.Headers.Add("Set-Cookie", served.SetCookie);
        }

        return response;

        string? Header(string name) => request.Headers.NonValidated.TryGetValues(name, out var found) ? found.ToString() : null;
    }

    private static HttpIOException Ended() => new(HttpRequestError.ResponseEnded, "The response ended prematurely.");

    // A canceled delay would continue on the thread pool.
    private async Task WaitAsync(double seconds, CancellationToken ct)
    {
        var due = new TaskCompletionSource();
        using var timer = clock.CreateTimer(_ => due.TrySetResult(), null, TimeSpan.FromSeconds(seconds), Timeout.InfiniteTimeSpan);
        using var canceling = ct.Register(() => due.TrySetCanceled(ct));
        await due.Task;
    }

    private HttpContent CreateBody(Served served) => served.Status == 200 && (kind.BodyTime > 0 || served.Break == Break.InBody)
        ? new StreamContent(new Body(ct => WaitAsync(Math.Max(0.01, kind.BodyTime), ct), served.Break == Break.InBody))
        {
            Headers = { ContentLength = kind.IsChunked ? null : 2 },
        }
        : new ByteArrayContent([]);

    private HttpResponseMessage Switch(string? key, string query)
    {
#pragma warning disable CA5350 // RFC 6455 demands it.
        var accept = Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));
#pragma warning restore CA5350
        return new(HttpStatusCode.SwitchingProtocols)
        {
            Headers = { { "Connection", "Upgrade" }, { "Upgrade", "websocket" }, { "Sec-WebSocket-Accept", accept } },
            Content = new Duplex(Upgrade(query)),
        };
    }

    private (Served Served, double Wait) Accept(string path, string query)
    {
        lock (Log)
        {
            var now = Now;
            var (status, cookie) = (StatusOf(path, query, now), kind.SetsCookies ? $"line={Log.Count}" : null);
            var broken = status == kind.Status ? kind.Breaks : Break.None;
            Log.Add(new(path, query, now, broken == Break.None ? status : 200) { SetCookie = cookie, Break = broken });
            if (Log[^1].Status == 0 || (kind.FailsAtOnce && Log[^1].Status != 200))
            {
                return (Log[^1], 0.01);
            }

            var end = now + (kind.Caches && !_cached.Add(path + query) ? 0.01 : TimeOfWork(path, now));
            return (Log[^1], (end >= kind.FrozenFrom && now < kind.FrozenTo ? Math.Max(end, kind.FrozenTo) : end) - now);
        }
    }

    private int StatusOf(string path, string query, double now)
    {
        if (now >= kind.DeadFrom && now < kind.DeadTo)
        {
            return 0;
        }

        if (query == "?wrong")
        {
            return 401;
        }

        if (kind.WantsLogin && path != "/login")
        {
            return 302;
        }

        var call = _calls[path] = _calls.GetValueOrDefault(path) + 1;
        var isFailing = kind.Failing == "*" || kind.Failing.Split(' ').Contains(path);
        return isFailing && now >= kind.FailsFrom && now < kind.FailsTo && call % kind.FailsEvery == 0 ? kind.Status : 200;
    }

    private double TimeOfWork(string path, double now)
    {
        var isHit = (kind.SlowPath ?? path) == path;
        if (isHit && kind.OutlierEvery > 0 && (kind.SlowPath is null ? Log.Count : _calls[path]) % kind.OutlierEvery == 0)
        {
            return kind.Outlier;
        }

        var queues = isHit && kind is { Capacity: > 0, Shares: false };
        var queued = queues ? (_busyUntil = Math.Max(_busyUntil, now) + (1 / kind.Capacity)) - now : 0;
        var latency = (kind.Latency * (kind.Tail > 0 ? Math.Exp(kind.Tail * Normal()) : 1)) + (kind.Drift * Math.Max(0, now));
        return queued + latency + (now < kind.ColdTo ? 0.5 : 0) + (kind.Jitter * _random.NextDouble());

        double Normal() => Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble())) * Math.Cos(2 * Math.PI * _random.NextDouble());
    }

    // All requests need the same work and get the same part of the capacity, so they end in the order in which they came.
    private sealed class SharedCapacity(double perSecond, TimeProvider clock)
    {
        private readonly Queue<(double Needed, TaskCompletionSource Done)> _open = [];
        private double _worked;
        private long _workedAt;
        private ITimer? _timer;

        public Task ServeAsync()
        {
            var done = new TaskCompletionSource();
            Advance(done);
            return done.Task;
        }

        private void Advance(TaskCompletionSource? arrived)
        {
            List<TaskCompletionSource> ended = [];
            lock (_open)
            {
                _worked += _open.Count == 0 ? 0 : clock.GetElapsedTime(_workedAt).TotalSeconds * perSecond / _open.Count;
                _workedAt = clock.GetTimestamp();
                while (_open.TryPeek(out var first) && first.Needed <= _worked)
                {
                    ended.Add(_open.Dequeue().Done);
                }

                if (arrived is not null)
                {
                    _open.Enqueue((_worked + 1, arrived));
                }

                _timer?.Dispose();
                if (_open.TryPeek(out var next))
                {
                    var wait = Math.Ceiling(1000 * (next.Needed - _worked) * _open.Count / perSecond);
                    _timer = clock.CreateTimer(_ => Advance(null), null, TimeSpan.FromMilliseconds(wait), Timeout.InfiniteTimeSpan);
                }
            }

            ended.ForEach(done => done.SetResult());
        }
    }

    // Its first byte comes with the headers. After a wait, the second one follows, or the connection closes.
    private sealed class Body(Func<CancellationToken, Task> wait, bool breaks) : Stream
    {
        private int _sent;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => _sent; set => throw new NotSupportedException(); }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
        {
            if (buffer.IsEmpty || _sent == 2)
            {
                return 0;
            }

            await (_sent == 1 ? wait(ct) : Task.CompletedTask);
            buffer.Span[0] = _sent++ == 1 && breaks ? throw Ended() : (byte)'x';
            return 1;
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken ct) =>
            ReadAsync(buffer.AsMemory(offset, count), ct).AsTask();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Flush() => throw new NotSupportedException();
    }

    private sealed class Duplex(Stream socket) : StreamContent(Stream.Null)
    {
        protected override Stream CreateContentReadStream(CancellationToken ct) => socket;
    }
}
