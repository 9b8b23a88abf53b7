using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Tests.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Counting;

public sealed class SiteTableTests
{
    private const string Driver = "Npgsql.NpgsqlCommand:ExecuteReader";
    private const string Resumed = "System.Runtime.CompilerServices.AsyncTaskMethodBuilder+AsyncStateMachineBox:MoveNext";

    private readonly SiteTable _sites = new();
    private readonly List<CallFrame> _frames = [];

    [Theory]
    [InlineData($"{Driver} Shop.Lines:Load:9", "Lines.Load (A.cs:9)")]
    [InlineData($"{Driver} {Resumed}", "Orders.Load (A.cs:7)")]
    [InlineData($"{Driver} {Resumed} Shop.Other:Complete:3", "Orders.Load (A.cs:7)")]
    [InlineData($"{Driver} Microsoft.AspNetCore.Mvc.Infrastructure.ObjectResultExecutor:ExecuteAsync", null)]
    public void Name_LaterCommand_HasItsOwnCallerOrThatOfTheOneBefore(string stack, string? method)
    {
        var later = _sites.Add(Addresses(stack), previous: _sites.Add(Addresses($"{Driver} Shop.Orders:Load:7")));

        Assert.Equal(method, _sites.Name(address => _frames[(int)address]).SingleOrDefault(site => site.Numbers.Contains(later))?.Method);
    }

    // It reads a private field of TraceEvent, which an update of that library can change.
    [Fact]
    public async Task Read_ExceptionInThisProcess_HasAStack()
    {
        const long exceptions = (long)ClrTraceEventParser.Keywords.Exception;
        var provider = new EventPipeProvider(ClrTraceEventParser.ProviderName, EventLevel.Error, exceptions);
        using var session = new DiagnosticsClient(Environment.ProcessId).StartEventPipeSession(provider, requestRundown: false, 1);
        using var events = new MemoryStream();
        var copying = session.EventStream.CopyToAsync(events, TestContext.Current.CancellationToken);
        Assert.Throws<DivideByZeroException>(() => decimal.Divide(1, 0));
        await session.StopAsync(TestContext.Current.CancellationToken);
        await copying;

        events.Position = 0;
        using var source = new EventPipeEventSource(events);
        var deepest = 0;
        source.Clr.ExceptionStart += thrown => deepest = Math.Max(deepest, EventStack.Read(thrown).Length);
        source.Process();

        Assert.InRange(deepest, 3, 100);
    }

    private ulong[] Addresses(string stack) => [.. Frames.Parse(stack).Select(frame =>
    {
        _frames.Add(frame);
        return (ulong)_frames.Count - 1;
    })];
}
