using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

[Activity(
    "Elsa", "HTTP", "Send an HTTP request, and run the activity for its status code.", DisplayName = "HTTP Request",
    Kind = ActivityKind.Task)]
public sealed class SendHttpRequest : HttpRequestActivity, IReadsDefinition
{
    [Input(Description = "The status codes with their own activity.", UIHint = "http-status-codes")]
    public ICollection<HttpStatusCodeCase> ExpectedStatusCodes { get; set; } = [];

    public Activity? UnmatchedStatusCode { get; set; }

    public Activity? FailedToConnect { get; set; }

    public Activity? Timeout { get; set; }

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder)
    {
        var cases = new List<HttpStatusCodeCase>();
        for (var i = 0; json["expectedStatusCodes"] is JsonArray list && i < list.Count; i++)
        {
            var itemPath = $"{path}.expectedStatusCodes[{i}]";
            if (list[i] is not JsonObject item || item["statusCode"] is not JsonValue value || !value.TryGetValue<int>(out var status))
                builder.Scope.Fault($"{itemPath}.statusCode", "This must be a number.");
            else
                cases.Add(new HttpStatusCodeCase(
                    status, item["activity"] is { } activity ? builder.Build(activity, $"{itemPath}.activity") : null));
        }

        ExpectedStatusCodes = cases;
    }

    private protected override async ValueTask EndAsync(ActivityExecutionContext context, HttpReply reply)
    {
        var next = reply switch
        {
            { Failure: HttpFailure.Timeout } => Timeout,
            { Failure: HttpFailure.FailedToConnect } => FailedToConnect,
            _ =>
                ExpectedStatusCodes.FirstOrDefault(candidate => candidate.StatusCode == reply.StatusCode) is { } match
                    ? match.Activity
                    : UnmatchedStatusCode,
        };
        await context.ScheduleOrCompleteAsync(next, OnChildCompletedAsync);
    }

    private static ValueTask OnChildCompletedAsync(ActivityCompletedContext completed) => completed.TargetContext.CompleteActivityAsync();
}

public sealed record HttpStatusCodeCase(int StatusCode, Activity? Activity);

[Activity(
    "Elsa", "HTTP", "Send an HTTP request, and continue at the outcome for its status code.", DisplayName = "HTTP Request (flow)",
    Kind = ActivityKind.Task)]
public sealed class FlowSendHttpRequest : HttpRequestActivity, IOffersOutcomes
{
    public const string UnmatchedStatusCode = "Unmatched status code";
    public const string FailedToConnect = "Failed to connect";
    public const string TimedOut = "Timeout";

    [Input(
        Description = "The status codes with their own outcome.", UIHint = InputUIHints.MultiText, DefaultValue = new[] { 200 },
        Order = 5.1f)]
    public Input<ICollection<int>?> ExpectedStatusCodes { get; set; } = new(new Expression("Object", "[200]"));

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes =>
        ExpectedStatusCodes.Expression is { Type: "Literal" or "Object" } expression
        ? [.. Values.Items(expression.Value).Select(item => item?.ToString() ?? ""), UnmatchedStatusCode, FailedToConnect, TimedOut, "Done"]
        : null;

    private protected override ValueTask EndAsync(ActivityExecutionContext context, HttpReply reply) =>
        context.CompleteActivityWithOutcomesAsync(reply switch
        {
            { Failure: HttpFailure.Timeout } => [TimedOut],
            { Failure: HttpFailure.FailedToConnect } => [FailedToConnect],
            _ => [.. Matched(context.Get(ExpectedStatusCodes) ?? [], reply.StatusCode!.Value), "Done"],
        });

    private static string[] Matched(ICollection<int> expected, int status) =>
        expected.Count == 0 ? [] : [expected.Contains(status) ? $"{status}" : UnmatchedStatusCode];
}
