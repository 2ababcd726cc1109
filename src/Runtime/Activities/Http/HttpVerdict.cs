using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>What an error or a missing answer means for the run.</summary>
internal static class HttpVerdict
{
    public static IReadOnlyList<string> Outputs { get; } =
        [nameof(HttpRequestActivity.StatusCode), nameof(HttpRequestActivity.Result)];

    public static bool IsError(int? status) => status is null or >= 400;

    public static string PortOf(HttpReply reply, IEnumerable<int> expected) => reply switch
    {
        { Failure: HttpFailure.Timeout } => FlowSendHttpRequest.TimedOut,
        { Failure: not null } => FlowSendHttpRequest.FailedToConnect,
        { StatusCode: { } status } when expected.Contains(status) => $"{status}",
        _ => FlowSendHttpRequest.UnmatchedStatusCode,
    };

    /// <summary>For a bad reply whose own port leads nowhere.</summary>
    public static void WarnOrStop(ActivityExecutionContext context, HttpReply reply, string port)
    {
        var handling = context.GetVerdictHandling();

        // A computed status code is not among the verdict's ports.
        var takesDone = reply.Failure is null && handling.Connects(StepVerdict.Done);
        if (!takesDone && handling.OutcomesAfter(port) is null)
            throw new UnhandledOutcomeException(port, reply.Summary);

        if (!handling.IsTested)
            context.AddExecutionLogEntry("Warning", $"{reply.Summary.TrimEnd('.')}. The run continues.");
    }
}
