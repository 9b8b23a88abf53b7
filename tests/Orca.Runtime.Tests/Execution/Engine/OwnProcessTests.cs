using System.Runtime.InteropServices;
using Orca.Execution.Engine;

namespace Orca.Tests.Execution.Engine;

public sealed class OwnProcessTests
{
    private const int Pieces = 400, Length = 100_000;
    private const string PageMap = "/proc/self/pagemap";

    [Fact]
    public void TryReturnFreeMemory_FreePiecesBetweenUsedOnes_ReturnsTheirPages()
    {
        Assert.SkipUnless(File.Exists(PageMap) && HasGlibc(), "This needs Linux with glibc.");
        var pieces = Enumerable.Range(0, Pieces).Select(_ => Marshal.AllocHGlobal(Length)).ToArray();
        Array.ForEach(pieces, piece => Marshal.WriteByte(piece + (Length / 2), 1));
        var freed = pieces.Where((_, index) => index % 2 == 0).ToArray();
        Array.ForEach(freed, Marshal.FreeHGlobal);

        Assert.True(OwnProcess.TryReturnFreeMemory());

        // Other threads can take a few of them again.
        Assert.InRange(freed.Count(IsResident), 0, freed.Length / 2);
        Assert.All(pieces.Except(freed), kept =>
        {
            Assert.Equal((1, true), (Marshal.ReadByte(kept + (Length / 2)), IsResident(kept)));
            Marshal.FreeHGlobal(kept);
        });
    }

    // musl also loads under this name, but lacks the function.
    private static bool HasGlibc() =>
        NativeLibrary.TryLoad("libc.so.6", out var library) && NativeLibrary.TryGetExport(library, "gnu_get_libc_version", out _);

    // proc_pid_pagemap(5) has 64 bits for each page. The highest two say that it is in memory, or swapped.
    private static bool IsResident(nint piece)
    {
        using var map = File.OpenHandle(PageMap);
        var entry = new byte[sizeof(ulong)];
        RandomAccess.Read(map, entry, (piece + (Length / 2)) / Environment.SystemPageSize * entry.Length);
        return BitConverter.ToUInt64(entry) >> 62 != 0;
    }
}
