using System.Net;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities.Http;

[Activity("Elsa", "HTTP", "Respond to the HTTP request that started or last resumed the workflow.", DisplayName = "HTTP Response")]
public sealed class WriteHttpResponse : CodeActivity
{
    [Input(Description = "The response's status code.", UIHint = InputUIHints.DropDown)]
    public Input<HttpStatusCode> StatusCode { get; set; } = new(HttpStatusCode.OK);

    [Input(Description = "Text is sent as it is, other values as JSON.")]
    public Input<object?> Content { get; set; } = new(new Expression("Literal", null));

    [Input(
        Description = "The content type. Default: application/json for JSON, otherwise text/plain.", UIHint = InputUIHints.DropDown,
        Options = new[] { "", "application/json", "application/xml", "text/html", "text/plain", "text/xml" })]
    public Input<string?> ContentType { get; set; } = new(new Expression("Literal", null));

    [Input(Description = "Additional headers.", UIHint = InputUIHints.JsonEditor, Category = "Advanced")]
    public Input<IDictionary<string, string>?> ResponseHeaders { get; set; } = new(new Expression("Literal", "{}"));

    protected override void Execute(ActivityExecutionContext context)
    {
        // A secret never goes to a caller.
        var values = new HttpValues(context, secrets: null);
        var headers = values.Headers(ResponseHeaders, ContentType);
        headers.Remove(HttpHeader.ContentType, out var type);
        var body = values.Body(Content, type);
        if (body is not null)
            type ??= body.IsText && body.Type != "application/json" ? "text/plain" : "application/json";

        var answer = new HttpAnswer((int)context.Get(StatusCode), type, body?.Text ?? "", headers);
        var request = context.WorkflowExecutionContext.GetProperty<string>(HttpRequestData.PropertyKey)
            ?? HttpRequestData.Of(context)?.Id;
        if (!KeptAnswer.TryGive(context, request ?? "", answer))
            context.AddExecutionLogEntry("Unanswered", "An earlier step has answered this request.");
    }
}

public sealed record HttpAnswer(int StatusCode, string? ContentType, string Content, IReadOnlyDictionary<string, string> Headers);

public interface IHttpAnswers
{
    /// <summary>The task completes with the run's response. Dispose of the result when the request has ended.</summary>
    IHttpExpectation Expect(string requestId);

    /// <summary>Returns false if the request has ended, because the client disconnected or the process restarted.</summary>
    bool Give(string requestId, HttpAnswer answer);
}

public interface IHttpExpectation : IDisposable
{
    Task<HttpAnswer> Answer { get; }
}
