using System.IO.Pipes;
using Orca.Hosting.Live;

namespace Orca.Tests.Hosting;

public sealed class TerminalWriterTests
{
    [Fact]
    public void WriteLine_AfterTheReaderHasGone_DropsTheText()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        var writer = new TerminalWriter(new StreamWriter(pipe));
        using (var reader = new StreamReader(new AnonymousPipeClientStream(PipeDirection.In, pipe.ClientSafePipeHandle)))
        {
            writer.WriteLine("shown");
            Assert.Equal("shown", reader.ReadLine());
        }

        Assert.Null(Record.Exception(() => writer.WriteLine("dropped")));
    }
}
