using Orca.Diagnostics.Model;
using Orca.Diagnostics.Symbols;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Profiling;

/// <summary>Turns the runtime's stacks into those of a profile, with methods as the source has them. Not thread-safe.</summary>
internal sealed class ProfileFrames
{
    private static readonly string[] Plumbing =
    [
        "dynamicClass", "ILStubClass", "System.Net.Sockets.SocketAsyncEngine", "Microsoft.Extensions.Internal.",
        "Microsoft.AspNetCore.Server.", "Microsoft.AspNetCore.Hosting.", "Microsoft.AspNetCore.Routing.", "Microsoft.AspNetCore.Builder.",
        "Microsoft.AspNetCore.Http.Generated.", "Microsoft.AspNetCore.Http.RequestDelegateFactory", "Microsoft.AspNetCore.SignalR.",
        "Microsoft.AspNetCore.Http.Connections.", "Microsoft.AspNetCore.Mvc.Infrastructure.ActionMethodExecutor",
        "Microsoft.AspNetCore.Components.Rendering.RendererSynchronizationContext",
    ];

    private readonly Dictionary<CallFrame, ProfileFrame> _known = [];

    /// <summary>Converts a stack whose innermost frame comes first to one whose outermost does.</summary>
    public List<ProfileFrame> Convert(IEnumerable<CallFrame> stack)
    {
        List<ProfileFrame> frames = [];
        var (passesOn, isInAsync) = (false, false);
        foreach (var frame in stack.Where(frame => !frame.IsOfAsyncBuilder))
        {
            var shown = _known[frame] = _known.GetValueOrDefault(frame) ?? Describe(frame);

            // An async method is on the stack twice: as its body, and as the stub that starts it.
            if (!isInAsync || frame.IsAsync || shown.Name != frames[^1].Name)
            {
                frames.Add(passesOn && shown.IsOwn ? shown with { IsPlumbing = true } : shown);
            }

            (passesOn, isInAsync) = (passesOn || frame.IsMiddleware, frame.IsAsync);
        }

        frames.Reverse();
        return frames;
    }

    private static ProfileFrame Describe(CallFrame frame) =>
        new(frame.Name, frame.Line, frame.Package is { } package ? TargetText.Name(package) : null, frame.IsOwn, IsPlumbing(frame));

    private static bool IsPlumbing(CallFrame frame) => frame switch
    {
        _ when frame.IsIn("System.Threading.") => !(frame.Has("Wait") || frame.Has("Sleep") || frame.Has("Enter") || frame.Has("Join")),
        { IsOfAspNet: true } when frame.Type.Contains("Invoker", StringComparison.Ordinal) => true,
        _ => frame.IsMiddleware || frame.IsIn(Plumbing),
    };
}
