using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>A run keeps its answer to its start, and that to the last of its later requests.</summary>
public sealed record KeptAnswer(string RequestId, HttpAnswer Answer)
{
    /// <summary>The run's property with the id of the last request that has resumed it.</summary>
    internal const string LaterKey = "LaterHttpRequestId";

    private const string AnsweredKey = "AnsweredHttpRequestId";

    /// <summary>
    /// Stores the answer with the step's checkpoint, and passes it to a waiting caller.
    /// False if the request has an answer already.
    /// </summary>
    internal static bool TryGive(ActivityExecutionContext context, string request, HttpAnswer answer)
    {
        var workflow = context.WorkflowExecutionContext;
        if (workflow.GetProperty<string>(AnsweredKey) == request)
            return false;

        var headers = answer.Headers.Where(header => !SecretNames.IsSecret(header.Key)).ToDictionary();
        var part = workflow.GetProperty<string>(LaterKey) == request ? PartKeys.LaterAnswer : PartKeys.FirstAnswer;
        workflow.Checkpoint.Parts[part] = RuntimeJson.Serialize(new KeptAnswer(request, answer with { Headers = headers }));
        workflow.SetProperty(AnsweredKey, request);
        if (request.Length > 0)
            context.GetRequiredService<IHttpAnswers>().Give(request, answer);
        return true;
    }
}
