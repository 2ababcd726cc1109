using Masterplan.Operations.Access;
using Masterplan.Runtime.Activities.Http;

namespace Masterplan.Operations.Steering;

/// <summary>Whoever asks to start or continue a run. The clusters that a request may change are in <see cref="Caller.Current"/>.</summary>
internal abstract record Requester
{
    /// <summary>For runs that need no entry in the audit log, because Masterplan decides on them by itself.</summary>
    public static Requester Masterplan { get; } = new Automation(Who: null, What: "");

    public bool IsAdmin { get; init; }

    public RequestKey? Key { get; init; }

    /// <summary>The sender of an HTTP request, as from a command or a page. The audit log records requests by itself.</summary>
    public sealed record Sender(ClaimsPrincipal User, Action MarkReplay) : Requester
    {
        /// <summary>A workflow's HTTP endpoint admits callers by its own policy, and may be open to everybody.</summary>
        public HttpEndpointStimulus? Endpoint { get; init; }
    }

    /// <summary>A trigger, a hook, a step or the autoscaler, with its words for the audit log.</summary>
    public sealed record Automation(string? Who, string What) : Requester
    {
        public string? Reason { get; init; }
    }
}
