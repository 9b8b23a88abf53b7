using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary><c>orca find</c>: searches for the highest rate that a target takes. It takes the same sources as <c>orca run</c>.</summary>
internal sealed class FindCommand() : RunCommand(
    SeriesOptions.Find,
    SeriesOptions.FindDescription,
    "orca find https://localhost:5001/products --until \"p99 < 200ms\" --max 2000",
    "orca find . --scenario checkout --until \"p99 < 200ms, errors < 0.1%\"",
    "orca find load.cs --from 500 --redis redis.internal:6379 --quorum 10 --json");
