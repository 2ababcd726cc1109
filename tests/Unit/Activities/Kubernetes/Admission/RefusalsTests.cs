using System.Net;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Tests.Kubernetes.Admission;

public sealed class RefusalsTests
{
    private const string Denied = "deployments.apps \"x\" is forbidden: ValidatingAdmissionPolicy 'limit' with binding 'b' denied request: ";

    [Theory]
    [InlineData(Denied + "failed expression: object.spec.replicas <= 5", true, null)]
    [InlineData(Denied + "expression 'object.metadata.labels.team != ''' resulted in error: no such key: labels", true, null)]
    [InlineData("admission webhook \"a.example.org\" denied the request: no", true, null)]
    [InlineData("pods \"x\" is forbidden: violates PodSecurity \"restricted:latest\": privileged", true, null)]
    [InlineData("pods \"x\" is forbidden: failed quota: team: must specify limits.cpu for: pause", true, null)]
    [InlineData("pods \"x\" is forbidden: maximum cpu usage per Pod is 1.  No limit is specified", true, null)]
    [InlineData(Denied + "failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction", false, "limit")]
    [InlineData(Denied + "expression 'int(params.data.max) > 1' resulted in error: no such key: max", false, "limit")]
    [InlineData(Denied + "compilation error: compilation failed: ERROR: <input>:1:1: undeclared reference to 'objet'", false, "limit")]
    [InlineData("ValidatingAdmissionPolicy 'limit' denied request: failed to configure policy: failed to find resource", false, "limit")]
    [InlineData("pods \"x\" is forbidden: error looking up service account default/default: serviceaccount \"default\" not found", false, null)]
    public void A_decision_differs_from_an_error_of_the_cluster(string text, bool isDecision, string? broken)
    {
        var refusal = new KubernetesException(text, isTransient: false) { Answer = (HttpStatusCode.Forbidden, text) };

        (Refusals.IsDecision(refusal), Refusals.BrokenPolicyIn(text)).ShouldBe((isDecision, broken));
    }
}
