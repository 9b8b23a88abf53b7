using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Symbols;

/// <summary>A method on a stack, as the runtime names it.</summary>
internal sealed partial record CallFrame(string Type, string Method)
{
    // The runtime keeps the innermost 100 frames, and some of them have no name.
    private const int CutFrom = 85;

    private static readonly string[] Basics =
        ["System.", "Internal.", "Interop", "dynamicClass", "Microsoft.Win32.", "Microsoft.AspNetCore.Cryptography."];

    private static readonly string[] Drivers =
    [
        "Microsoft.EntityFrameworkCore.", "Microsoft.Data.", "System.Data.SqlClient.", "Npgsql", "MySql", "Dapper.", "SQLitePCL.",
        "Oracle.", "MongoDB.",
    ];

    private static readonly string[] WaitingTypes =
    [
        "System.Threading.Monitor", "System.Threading.WaitHandle", "System.Threading.ManualResetEventSlim", "System.Threading.LowLevel",
        "System.Threading.SpinWait", "System.IO.RandomAccess", "System.Diagnostics.Process",
    ];

    /// <summary>Gets whether it is in one of the application's modules.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Gets its metadata token, which tells overloads apart.</summary>
    public int Token { get; init; }

    /// <summary>Gets its file and line, such as <c>Store.cs:41</c>, or null.</summary>
    public string? Line { get; init; }

    /// <summary>Gets the assembly of a library's method, or null.</summary>
    public string? Package { get; init; }

    public CallFrame WithoutLine => this with { Line = null };

    /// <summary>Gets its name, with its line if it has one.</summary>
    public string Place => Line is null ? Name : $"{Name} ({Line})";

    /// <summary>Gets whether the compiler or a generator of .NET wrote its whole type, as for a regular expression.</summary>
    public bool IsGenerated =>
        Type is [] or ['<', ..] || IsIn("ILStubClass", "System.Text.RegularExpressions.Generated.", "Microsoft.AspNetCore.Http.Generated.");

    public bool IsOfAspNet => IsIn("Microsoft.AspNetCore.");

    public bool IsMiddleware => IsOfAspNet && Type.Contains("Middleware", StringComparison.Ordinal);

    /// <summary>Gets whether it is a pipeline behavior of a mediator, which only passes a request on to its handler.</summary>
    public bool IsPipelineBehavior => PipelineBehavior().IsMatch(Name);

    /// <summary>Gets whether it serves a WebSocket, a hub, or a circuit.</summary>
    public bool IsOfConnection => IsIn(
        "Microsoft.AspNetCore.Http.Connections.", "Microsoft.AspNetCore.SignalR.", "Microsoft.AspNetCore.Components.Server.");

    /// <summary>Gets whether Blazor waits in it until the browser has shown a change. The user already sees that change.</summary>
    public bool AwaitsBrowser => IsOfAspNet && Name == "Renderer.InvokeRenderCompletedCallsAfterUpdateDisplayTask";

    public bool IsBasic => IsIn(Basics);

    public bool IsOfOrca => OfOrca().IsMatch(Type);

    public bool IsOfHttpClient => IsIn("System.Net.Http.HttpClient+");

    public bool IsOfServer => IsIn("Microsoft.AspNetCore.Server.");

    /// <summary>Gets whether it is where Kestrel, IIS, or HTTP.sys awaits the application.</summary>
    public bool HandlesRequests =>
        Name is "HttpProtocol.ProcessRequests" or "IISHttpContextOfT.ProcessRequestAsync" or "RequestContext.ExecuteAsync";

    /// <summary>Gets whether it is the body of an async method.</summary>
    public bool IsAsync => Method == "MoveNext" && Type.Split('[')[0].Contains(">d", StringComparison.Ordinal);

    /// <summary>Gets whether it gets the next item of an async iterator. Either of these two methods can be inlined.</summary>
    public bool AdvancesIterator =>
        Has(">.MoveNextAsync") || (IsIn("System.Runtime.CompilerServices.AsyncIterator") && Has("MoveNext"));

    /// <summary>Gets whether an async method that it calls continues after an await.</summary>
    public bool Resumes => IsIn("System.Threading.") || Type.Contains("StateMachineBox", StringComparison.Ordinal);

    public bool IsOfAsyncBuilder => IsIn("System.Runtime.CompilerServices.");

    /// <summary>Gets whether all that it awaits is a query or a call.</summary>
    public bool HasSpan => IsIn("System.Net.Http.DiagnosticsHandler", "Microsoft.EntityFrameworkCore.Storage.Relational")
        && !IsIn("Microsoft.EntityFrameworkCore.Storage.RelationalTransaction");

    /// <summary>Gets whether it suspends or resumes methods with runtime async.</summary>
    public bool IsOfRuntimeAsync => IsIn("System.Runtime.CompilerServices.AsyncHelpers");

    public bool Waits => Type switch
    {
        "System.Threading.Thread" => Has("Sleep") || Has("Join"),
        "System.Net.Sockets.Socket" => Method is "Connect" or "Receive" or "Poll" or "Select",
        _ => IsIn(WaitingTypes) || Method.Equals("SniReadSyncOverAsync", StringComparison.OrdinalIgnoreCase),
    };

    private bool IsLibrary => !IsOwn;

    private bool IsOfPool => Type is "System.Threading.ThreadPoolWorkQueue" or "System.Threading.PortableThreadPool+WorkerThread";

    // After an await in Main, app.Run() keeps a thread of the pool.
    private bool WaitsForShutdown =>
        Type is "Microsoft.Extensions.Hosting.HostingAbstractionsHostExtensions" or "Microsoft.AspNetCore.Builder.WebApplication"
        && Method is "Run" or "WaitForShutdown";

    private bool TakesLock => Type switch
    {
        "System.Threading.Monitor" or "System.Threading.Lock" or "System.Threading.ReaderWriterLockSlim" => Has("Enter"),
        "System.Threading.SemaphoreSlim" => Method == "Wait",
        _ => false,
    };

    public bool WaitsForTask => Type == "System.Threading.Tasks.Task" && Has("Wait");

    /// <summary>Gets the name as the source has it: <c>Shop.Cart+&lt;AddAsync&gt;d__3.MoveNext</c> is <c>Cart.AddAsync</c>.</summary>
    public string Name
    {
        get
        {
            var types = Type.Split('[')[0].Split('+');

            // An application can have many nested types of one name, such as Handler.
            var named = types.Where(name => !name.StartsWith('<')).TakeLast(IsOwn ? 2 : 1);
            var type = string.Join('.', named.Select(name => name.Split('.')[^1].Split('`')[0]));
            var generated = Array.Find([Method, types[^1]], name => name.StartsWith('<'));
            if (generated is null || Generated().Match(generated) is not { Success: true } match)
            {
                // A method that implements an interface explicitly begins with that interface's full name.
                return TargetText.Name($"{type}.{(Method.LastIndexOf('.') is > 0 and var dot ? Method[(dot + 1)..] : Method)}");
            }

            var method = match.Groups["local"].Success ? match.Groups["local"].Value : match.Groups["outer"].Value;
            return TargetText.Name($"{(generated.Contains(">b__", StringComparison.Ordinal) ? "a lambda in " : "")}{type}.{method}");
        }
    }

    /// <summary>Returns what a thread does, or null if it is idle, or Orca's.</summary>
    /// <param name="stack">Its frames, the innermost first.</param>
    /// <param name="isNative">Whether it is outside managed code. Only then it can wait.</param>
    /// <param name="locking">The methods that are known to wait for locks. On .NET 8, that leaves no frame.</param>
    public static BusyThreads? Classify(IReadOnlyList<CallFrame> stack, bool isNative, IReadOnlySet<CallFrame> locking)
    {
        var (isOfOrca, isOfPool) = (stack.Any(frame => frame.IsOfOrca), stack.Count >= CutFrom || stack.Any(frame => frame.IsOfPool));
        stack = SinceResumed(stack);
        var inner = stack.TakeWhile(frame => frame.IsLibrary).ToList();
        if (isOfOrca || inner.Exists(frame => frame.WaitsForShutdown))
        {
            return null;
        }

        var own = FindOwn(stack);

        // A method that ends by waiting for a task leaves no frame once it is optimized.
        if (own is null && isOfPool && isNative && inner.Exists(frame => frame.WaitsForTask))
        {
            var caller = inner.Find(frame => !frame.IsIn(Basics)) is { } by ? $"called by {by.Name}" : "without a frame of its own";
            return new(ThreadActivity.Blocked, $"Code {caller}", "Task.Wait", 1) { IsOfLibrary = true };
        }

        if (own is null && (!isOfPool || inner.TrueForAll(frame => frame.IsIn(Basics))))
        {
            return null;
        }

        var (method, call) = Locate(stack);
        var busy = new BusyThreads(ThreadActivity.Running, method, call, 1)
        {
            IsOfLibrary = own is null,
            IsQuerying = IsQuerying(stack),
            IsNative = isNative,
        };
        if (!isNative)
        {
            return busy;
        }

        // Other threads than the pool's may wait for work, in any native call.
        if (!isOfPool)
        {
            return null;
        }

        if (inner.Exists(frame => frame.TakesLock) || (inner is [] && locking.Contains(own!.WithoutLine)))
        {
            return busy with { Activity = ThreadActivity.Locked };
        }

        return inner.Exists(frame => frame.Waits) ? busy with { Activity = ThreadActivity.Blocked } : busy;
    }

    /// <summary>Cuts a stack where a method has resumed after an await. What completed its task didn't call it.</summary>
    public static IReadOnlyList<CallFrame> SinceResumed(IReadOnlyList<CallFrame> stack) =>
        [.. stack.TakeWhile((frame, index) => index == 0 || !(frame.Resumes && stack[index - 1].IsAsync))];

    /// <summary>Returns the service's innermost method, or else a library's, and the method that it calls.</summary>
    /// <param name="stack">At least one frame, the innermost first.</param>
    public static (string Method, string Call) Locate(IReadOnlyList<CallFrame> stack)
    {
        var inner = stack.TakeWhile(frame => frame.IsLibrary).ToList();
        var isOwn = inner.Count < stack.Count && !PassesOn(inner);
        var index = isOwn ? inner.Count : Math.Max(0, inner.FindIndex(frame => !frame.IsIn(Basics)));
        var call = stack.Take(index).LastOrDefault(frame => !frame.IsIn("dynamicClass", "ILStubClass"));
        return (stack[index].Place, call?.Name ?? "");
    }

    public static bool IsQuerying(IEnumerable<CallFrame> stack) =>
        stack.TakeWhile(frame => frame.IsLibrary).Any(frame => frame.IsIn(Drivers));

    public static bool IsCalling(IEnumerable<CallFrame> stack) =>
        stack.TakeWhile(frame => frame.IsLibrary).Any(frame => frame.IsIn("System.Net.Http."));

    public static CallFrame? FindOwn(IEnumerable<CallFrame> stack) => stack.FirstOrDefault(frame => frame.IsOwn);

    /// <summary>Returns the service's method that runs a query or makes a call, or null. Its handlers only pass a call on.</summary>
    public static CallFrame? FindCaller(IReadOnlyList<CallFrame> stack)
    {
        var client = stack.TakeWhile(frame => !frame.IsOfAspNet).ToList().FindIndex(frame => frame.IsOfHttpClient);
        var outer = stack.Skip(Math.Max(0, client)).ToList();
        return PassesOn(outer.TakeWhile(frame => frame.IsLibrary)) ? null : FindOwn(outer);
    }

    // An application can have any namespace, also that of a library.
    public bool IsIn(params string[] prefixes) =>
        IsLibrary && Array.Exists(prefixes, prefix => Type.StartsWith(prefix, StringComparison.Ordinal));

    public bool Has(string word) => Method.Contains(word, StringComparison.Ordinal);

    // The service's middleware further out only passes the request on.
    private static bool PassesOn(IEnumerable<CallFrame> inner) => inner.Any(frame => frame.IsMiddleware);

    [GeneratedRegex(@"^<+(?<outer>[^<>]+)>+\$?>?(g__(?<local>[^|]+))?")]
    private static partial Regex Generated();

    [GeneratedRegex(@"Behaviou?r\.Handle(?:Async)?$")]
    private static partial Regex PipelineBehavior();

    [GeneratedRegex(@"^Orca\.(Execution|Runs|Results|Measurement|Hosting|Swarm|Diagnostics)\.")]
    private static partial Regex OfOrca();
}
