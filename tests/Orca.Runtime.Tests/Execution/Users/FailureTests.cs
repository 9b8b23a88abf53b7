using System.Net;
using Orca.Execution.Users;

namespace Orca.Tests.Execution.Users;

public sealed class FailureTests
{
    [Fact]
    public void MayHaveCaused_RequestHasThrown_IsFalseOnlyForTheErrorOfAnotherConnection()
    {
        var refused = Refuse();
        var request = new Failure("HttpRequestException.ConnectionError") { OfHandler = refused };

        Assert.True(request.MayHaveCaused(refused));
        Assert.True(request.MayHaveCaused(new HttpRequestException(HttpRequestError.ConnectionError, "Wrapped.", refused)));
        Assert.True(request.MayHaveCaused(new HttpRequestException("The login failed.")));
        Assert.True(request.MayHaveCaused(new HttpRequestException("A fallback.", null, HttpStatusCode.ServiceUnavailable)));
        Assert.False(request.MayHaveCaused(Refuse()));

        static HttpRequestException Refuse() => new(HttpRequestError.ConnectionError, "Connection refused", new IOException());
    }
}
