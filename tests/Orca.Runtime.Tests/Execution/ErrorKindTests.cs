using System.Net.Sockets;
using Orca.Execution.Users;

namespace Orca.Tests.Execution;

public sealed class ErrorKindTests
{
    [Theory]
    [InlineData("Method not found: 'Orca.DataFeed`1<!0> Orca.DataFeed`1.Circular(IEnumerable`1<!0>)'.", true)]
    [InlineData("Method not found: 'Void Shop.Client.Open()'.", false)]
    public void GetMessage_MissingMethodInAStaticField_AdvisesARebuildOnlyForOrca(string missing, bool advises)
    {
        var message = ErrorKind.GetMessage(new TypeInitializationException("Visit", new MissingMethodException(missing)));

        Assert.StartsWith(missing, message, StringComparison.Ordinal);
        Assert.Equal(advises, message.EndsWith("build it again with this one.", StringComparison.Ordinal));
    }

    [Fact]
    public void From_Exception_ReturnsItsTypeName() => Assert.Equal("InvalidDataException", ErrorKind.From(new InvalidDataException()));

    [Fact]
    public void From_HttpError_IncludesTheReason()
    {
        Assert.Equal("HttpRequestException.ConnectionError", ErrorKind.From(new HttpRequestException(HttpRequestError.ConnectionError)));
        Assert.Equal("HttpRequestException.InvalidResponse", ErrorKind.From(new HttpRequestException(HttpRequestError.InvalidResponse)));
        Assert.Equal("HttpRequestException", ErrorKind.From(new HttpRequestException("404")));
    }

    [Fact]
    public void From_TimeoutThrownAsCancellation_ReturnsTimeout() =>
        Assert.Equal("TimeoutException", ErrorKind.From(new TaskCanceledException("x", new TimeoutException())));

    [Fact]
    public void From_CauseIsALimitOfTheProcess_NamesTheLimit()
    {
        var noFile = new SocketException((int)SocketError.TooManyOpenSockets);
        var noSpace = new IOException("x", OperatingSystem.IsWindows() ? unchecked((int)0x80070070) : 28);

        Assert.Equal("Generator.OpenFiles", ErrorKind.From(new HttpRequestException(HttpRequestError.ConnectionError, "x", noFile)));
        Assert.Equal("Generator.Disk", ErrorKind.From(new AggregateException(noSpace)));
        Assert.Equal("Generator.Memory", ErrorKind.From(new InsufficientMemoryException()));
        Assert.Equal("SocketException", ErrorKind.From(new SocketException((int)SocketError.ConnectionRefused)));
        Assert.Equal("FileNotFoundException", ErrorKind.From(new FileNotFoundException()));
    }

    [Fact]
    public void GetMessage_MissingDataFile_SaysWhereToPutIt()
    {
        var missing = Assert.Throws<DataFileException>(() => new DataFile("/no/such/users.csv").ReadCsv(row => row["name"]));

        Assert.Equal(missing.Message, ErrorKind.GetMessage(missing));
        Assert.Matches(@"^ErrorKindTests\.cs:\d+$", ErrorKind.Locate(missing));
    }

    [Fact]
    public void Locate_LibraryWithSymbolsThrows_NamesTheLineThatCalledIt()
    {
        var thrown = Assert.Throws<ArgumentException>(() => StackExchange.Redis.ConfigurationOptions.Parse("host,unknown=1"));

        Assert.Contains("ConfigurationOptions.cs:line", thrown.StackTrace);
        Assert.Matches(@"^ErrorKindTests\.cs:\d+$", ErrorKind.Locate(thrown));
    }
}
