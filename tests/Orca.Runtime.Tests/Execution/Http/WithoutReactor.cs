using Orca.Tests.Execution.Logins;

namespace Orca.Tests.Execution.Http;

/// <summary>Runs all HTTP tests again on .NET's own stream, as on systems other than Linux.</summary>
public static class WithoutReactor
{
    public sealed class CookieJar : CookieJarTests, IWithoutReactor;

    public sealed class FailedRequest : FailedRequestTests, IWithoutReactor;

    public sealed class HttpConnection : HttpConnectionTests, IWithoutReactor;

    public sealed class HttpRedirect : HttpRedirectTests, IWithoutReactor;

    public sealed class HttpSettings : HttpSettingsTests, IWithoutReactor;

    public sealed class HttpStream : Streams.HttpStreamTests, IWithoutReactor;

    public sealed class RefusedUpload : RefusedUploadTests, IWithoutReactor;

    public sealed class ResponseBody : ResponseBodyTests, IWithoutReactor;

    public sealed class SentRequest : SentRequestTests, IWithoutReactor;

    public sealed class SynchronousRequest : SynchronousRequestTests, IWithoutReactor;

    public sealed class UserHttp : UserHttpTests, IWithoutReactor;
}
