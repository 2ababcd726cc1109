using System.Net;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes;

internal sealed class KubernetesException(string message, bool isTransient, Exception? inner = null)
    : MasterplanException(message, isTransient, inner, exitCode: 7)
{
    /// <summary>The API server's own refusal.</summary>
    internal (HttpStatusCode Status, string Text)? Answer { get; init; }

    /// <summary>A busy server asks its clients to come back later.</summary>
    internal override bool IsAnswer => Answer is { Status: not HttpStatusCode.TooManyRequests };

    internal bool IsInvalidObject => Answer?.Status == HttpStatusCode.UnprocessableEntity;

    private protected override Cause UsualCause => new Cause.ApiRefuses();
}
