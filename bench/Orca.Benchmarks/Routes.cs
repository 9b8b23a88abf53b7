using BenchmarkDotNet.Attributes;
using Orca.Measurement;

namespace Orca.Benchmarks;

/// <summary>Measures how long it takes to find a request's endpoint among 1,000 routes, and without any.</summary>
[MemoryDiagnoser]
public class Routes
{
    private const int Count = 1_000;

    private static readonly Uri Target = new("http://shop.test/");

    private readonly Uri[] _addresses = [.. Enumerable.Range(0, Count).Select(i => new Uri(Target, PathOf(i, "ada", "17")))];
    private readonly EndpointTable _plain = new(name => name);

    private readonly EndpointTable _routed = new(name => name)
    {
        Routes = new RouteTable(Enumerable.Range(0, Count).Select(i => PathOf(i, "{owner}", "{number}"))),
    };

    [Benchmark(Baseline = true, OperationsPerInvoke = Count)]
    public int WithoutRoutes() => _addresses.Sum(address => _plain.NumberOf("GET", address, Target));

    [Benchmark(OperationsPerInvoke = Count)]
    public int WithRoutes() => _addresses.Sum(address => _routed.NumberOf("GET", address, Target));

    private static string PathOf(int route, string owner, string number) => $"/api/v1/area{route / 40}/{owner}/part{route % 40}/{number}";
}
