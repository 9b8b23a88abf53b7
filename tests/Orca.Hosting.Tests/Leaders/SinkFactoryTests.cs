using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Results;

namespace Orca.Tests.Hosting.Leaders;

public sealed class SinkFactoryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_Ended_DisposesTheSinksCreatedForItAndNoOthers(bool disposingThrows)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var (given, shared) = (new Sink(), new SharedSink());
        builder.AddOrcaSwarm().AddSink<Sink>().AddSink(_ => new AsyncSink()).AddSink(_ => shared).Services.AddSingleton<IRunSink>(given);
        var host = builder.Build();
        var factory = host.Services.GetRequiredService<SinkFactory>();
        var (ended, running) = (await factory.CreateAsync(), await factory.CreateAsync());
        ((Sink)ended[0]).Throws = disposingThrows;

        // A run without a plan ends at once.
        var order = new RunSettings(new() { Plan = "missing.json" });
        var result = await host.Services.GetRequiredService<RunLauncher>().Start(order, ended).Completion;

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        Assert.Equal([1, 1, 0, 0], DisposalsOf(ended));
        Assert.Equal([0, 0, 0, 0], DisposalsOf(running));

        host.Dispose();

        Assert.Equal([1, 1, 1, 0], DisposalsOf(ended));
        Assert.Equal([1, 1, 1, 0], DisposalsOf(running));
    }

    private static int[] DisposalsOf(IRunSink[] sinks) => [.. sinks.Cast<CountingSink>().Select(sink => sink.Disposals)];

    private abstract class CountingSink : IRunSink
    {
        public string Name => "counting";

        public int Disposals { get; protected set; }
    }

    private sealed class Sink : CountingSink, IDisposable
    {
        public bool Throws { get; set; }

        public void Dispose()
        {
            Disposals++;
            ObjectDisposedException.ThrowIf(Throws, this);
        }
    }

    private sealed class SharedSink : CountingSink, IDisposable
    {
        public void Dispose() => Disposals++;
    }

    private sealed class AsyncSink : CountingSink, IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            Disposals++;
            return default;
        }
    }
}
