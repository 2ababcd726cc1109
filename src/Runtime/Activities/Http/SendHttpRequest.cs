using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

[Activity(
    "Elsa", "HTTP", "Send an HTTP request, and run the activity for its status code.", DisplayName = "HTTP Request",
    Kind = ActivityKind.Task)]
public sealed class SendHttpRequest : HttpRequestActivity, IReadsDefinition, IGivesVerdict
{
    [Input(Description = "The status codes with their own activity.", UIHint = "http-status-codes")]
    public ICollection<HttpStatusCodeCase> ExpectedStatusCodes { get; set; } = [];

    public Activity? UnmatchedStatusCode { get; set; }

    public Activity? FailedToConnect { get; set; }

    public Activity? Timeout { get; set; }

    /// <summary>A port that holds an activity is handled.</summary>
    StepVerdict IGivesVerdict.Verdict
    {
        get
        {
            var empty = ExpectedStatusCodes
                .Where(expected => HttpVerdict.IsError(expected.StatusCode))
                .Select(expected => (Port: $"{expected.StatusCode}", expected.Activity))
                .Append((Port: FlowSendHttpRequest.UnmatchedStatusCode, Activity: UnmatchedStatusCode))
                .Append((Port: FlowSendHttpRequest.FailedToConnect, Activity: FailedToConnect))
                .Append((Port: FlowSendHttpRequest.TimedOut, Activity: Timeout))
                .Where(port => port.Activity is null)
                .Select(port => port.Port)
                .ToList();
            return new(StepVerdict.Done, empty) { WithDone = empty, Outputs = HttpVerdict.Outputs };
        }
    }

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

    private protected override IEnumerable<int> ListedCodes(ActivityExecutionContext context) =>
        ExpectedStatusCodes.Select(candidate => candidate.StatusCode);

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
        if (next is null && HttpVerdict.IsError(reply.StatusCode))
            HttpVerdict.WarnOrStop(context, reply, HttpVerdict.PortOf(reply, ListedCodes(context)));

        await context.ScheduleOrCompleteAsync(next, OnChildCompletedAsync);
    }

    private static ValueTask OnChildCompletedAsync(ActivityCompletedContext completed) => completed.TargetContext.CompleteActivityAsync();
}

public sealed record HttpStatusCodeCase(int StatusCode, Activity? Activity);

[Activity(
    "Elsa", "HTTP", "Send an HTTP request, and continue at the outcome for its status code.", DisplayName = "HTTP Request (flow)",
    Kind = ActivityKind.Task)]
public sealed class FlowSendHttpRequest : HttpRequestActivity, IOffersOutcomes, IGivesVerdict
{
    public const string UnmatchedStatusCode = "Unmatched status code";
    public const string FailedToConnect = "Failed to connect";
    public const string TimedOut = "Timeout";

    [Input(
        Description = "The status codes with their own outcome.", UIHint = InputUIHints.MultiText, DefaultValue = new[] { 200 },
        Order = 5.1f)]
    public Input<ICollection<int>?> ExpectedStatusCodes { get; set; } = new(new Expression("Object", "[200]"));

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes =>
        WrittenCodes is { } codes ? [.. codes, UnmatchedStatusCode, FailedToConnect, TimedOut, "Done"] : null;

    StepVerdict IGivesVerdict.Verdict
    {
        get
        {
            var byError = (WrittenCodes ?? []).ToLookup(code => code is ['4' or '5', _, _]);
            List<string> answered = [.. byError[true], UnmatchedStatusCode];
            return new(byError[false].FirstOrDefault("200"), [.. answered, FailedToConnect, TimedOut])
            {
                WithDone = answered,
                WithoutDone = [FailedToConnect, TimedOut],
                Outputs = HttpVerdict.Outputs,
            };
        }
    }

    /// <summary>Null if an expression computes the codes.</summary>
    private List<string>? WrittenCodes => ExpectedStatusCodes.Expression is { Type: "Literal" or "Object" } written
        ? [.. Values.Items(written.Value).Select(item => $"{item}")]
        : null;

    private protected override IEnumerable<int> ListedCodes(ActivityExecutionContext context) => context.Get(ExpectedStatusCodes) ?? [];

    private protected override ValueTask EndAsync(ActivityExecutionContext context, HttpReply reply)
    {
        var handling = context.GetVerdictHandling();
        var expected = context.Get(ExpectedStatusCodes) ?? [];
        var port = HttpVerdict.PortOf(reply, expected);

        // Such as 204 where only 200 leads on.
        var missesWay = port == UnmatchedStatusCode && expected.Any(code => handling.Connects($"{code}"));
        var isBad = HttpVerdict.IsError(reply.StatusCode) || missesWay;
        if (isBad && !handling.Connects(port))
            HttpVerdict.WarnOrStop(context, reply, port);

        if (reply.Failure is not null)
            return context.CompleteActivityWithOutcomesAsync(port);

        var hasOnlyDone = expected.Count == 0 && !isBad;
        return context.CompleteActivityWithOutcomesAsync(hasOnlyDone ? ["Done"] : [port, "Done"]);
    }
}
