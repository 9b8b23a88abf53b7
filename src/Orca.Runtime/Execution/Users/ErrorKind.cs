using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using Orca.Execution.Connections;
using Orca.Execution.Platform;

namespace Orca.Execution.Users;

/// <summary>Gets the error kind that an exception counts as, its message, and where it was thrown.</summary>
internal static class ErrorKind
{
    /// <summary>Returns the exception's type name, with the reason for HTTP and gRPC errors. A timeout counts as such, even if it was thrown as a cancellation.</summary>
    /// <remarks>Whatever a limit of this drone has caused has a <see cref="Measurement.LimitKind"/> instead.</remarks>
    public static string From(Exception exception) => LimitErrors.FindKind(exception) ?? exception switch
    {
        HttpRequestException { InnerException: UnreachableProxyException } => Measurement.HttpMeasurement.UnreachableProxy,
        HttpRequestException { HttpRequestError: not HttpRequestError.Unknown } http => FromHttp(http.HttpRequestError),
        HttpIOException http => FromHttp(http.HttpRequestError),
        OperationCanceledException { InnerException: TimeoutException } => nameof(TimeoutException),

        // The test brings its own gRPC library.
        _ when exception.GetType() is { FullName: "Grpc.Core.RpcException" } rpc => $"{rpc.Name}.{rpc.GetProperty("StatusCode")?.GetValue(exception)}",
        _ => exception.GetType().Name,
    };

    /// <summary>Returns the line of the test that failed, such as <c>load.cs:12</c>, or null if its symbols are unknown. This takes milliseconds.</summary>
    public static string? Locate(Exception exception)
    {
        try
        {
            return Headroom.Exhausted is null ? FindLine(exception) : null;
        }
        catch (Exception e) when (e is IOException or OutOfMemoryException)
        {
            // Reading symbols needs further assemblies, files, and memory, which the process may lack.
            return null;
        }
    }

    /// <summary>Returns the words "failed at LINE with TYPE", without the line if it is unknown.</summary>
    public static string SayFailed(Exception exception) =>
        $"failed{(Locate(exception) is { } line ? $" at {line}" : "")} with {exception.GetType().Name}";

    // Not inlined, so that the caller can catch the failure to load its types.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string? FindLine(Exception exception)
    {
        var frames = new StackTrace(exception, fNeedFileInfo: true).GetFrames()
            .Where(frame => frame.GetFileLineNumber() > 0 && frame.GetMethod()?.Module is { } module && !IsOfOrca(module)).ToList();

        // Some published libraries bring symbols, whose paths begin with /_. So do those of a test that a CI has built.
        var test = frames.LastOrDefault()?.GetMethod()!.Module;
        var own = frames.Find(one => one.GetMethod()!.Module == test || one.GetFileName() is not ['/', '_', ..]);
        return own is null ? null : $"{Path.GetFileName(own.GetFileName())}:{own.GetFileLineNumber()}";
    }

    /// <summary>Returns the innermost message, which has the cause, unless an outer message contains it already or says more.</summary>
    public static string GetMessage(Exception exception)
    {
        var message = (exception.InnerException as UnreachableProxyException ?? exception).Message;
        for (var cause = exception is DataFileException ? null : exception.InnerException; cause is not (null or OperationCanceledException or TimeoutException); cause = cause.InnerException)
        {
            message = message.Contains(cause.Message, StringComparison.Ordinal) ? message : cause.Message;
        }

        var isRemovedName = exception.GetBaseException() is MissingMemberException or TypeLoadException
            && message.Contains("Orca.", StringComparison.Ordinal);
        return isRemovedName ? $"{message} If the test was built with another version of Orca, build it again with this one." : message;
    }

    private static bool IsOfOrca(Module module) =>
        module == typeof(ErrorKind).Module || module == typeof(ILoadTest).Module
        || module.ScopeName is "Orca.Hosting.dll" or "Orca.Pages.dll" or "Orca.Blazor.dll";

    public static Measurement.ErrorFacts Describe(Exception exception, string? place = null) =>
        new() { Message = GetMessage(exception), Place = place, Cause = FindCause(exception) };

    /// <summary>Returns the HTTP status or the socket error behind an exception, or null.</summary>
    public static string? FindCause(Exception? exception) => exception switch
    {
        null => null,
        SocketException socket => socket.SocketErrorCode.ToString(),
        HttpRequestException { StatusCode: { } status } => $"{(int)status}",

        // Clients of Refit, NSwag, and Kiota each bring a type of this name.
        _ when exception.GetType() is { Name: "ApiException" } api
            && Array.Find(api.GetProperties(), property => property.Name is "StatusCode" or "ResponseStatusCode")?.GetValue(exception)
                is (int or HttpStatusCode) and var status => $"{(int)status}",
        _ => FindCause(exception.InnerException),
    };

    private static string FromHttp(HttpRequestError error) => error switch
    {
        HttpRequestError.ConnectionError => "HttpRequestException.ConnectionError",
        HttpRequestError.NameResolutionError => "HttpRequestException.NameResolutionError",
        HttpRequestError.ResponseEnded => Measurement.HttpMeasurement.ResponseEnded,
        _ => $"{nameof(HttpRequestException)}.{error}",
    };
}
