using Masterplan.Activities.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Host.Tests.Operations.Runs.Incidents;

public sealed class ValueOriginTests
{
    private static readonly GivenInput[] Inputs =
    [
        new("Cluster", "Cluster") { Value = "demo", WorkflowInputs = ["Cluster"] },
        new("Node", "Node") { Value = "worker-1", WorkflowInputs = ["Worker"] },
        new("TargetVersion", "Version") { Value = "v1.3" },
        new("Workers", "Workers") { Value = "1", IsOfEarlierStep = true },
    ];

    [Theory]
    [InlineData("Node 'demo-worker-1'", "", "It does not exist.", "run-input:Worker", "runs retry --input Worker=VALUE")]
    [InlineData("The step", "", "The required input 'Node' is empty.", "run-input:Worker", "runs retry --input Worker=VALUE")]
    [InlineData("The upgrade", "", "v1.3 is too old.", "step-input:Version", "runs retry --latest")]
    [InlineData("The spec of cluster 'demo'", "workers.count", "It is too high.", "earlier-step:Workers", "runs retry --latest")]
    [InlineData("Node 'demo-worker-1'", "etcd.version", "It does not fit v1.3.", "spec:", "runs cancel")]
    [InlineData("Cluster 'demo'", "", "1 node, demo-worker-12, has v1.37.1.", "unknown:", "runs retry")]
    public void The_origin_is_found_by_the_path_or_the_value_of_a_fault(string subject, string path, string message, string origin, string next)
    {
        var found = $"{ValueOrigin.Of(Inputs, new ConfigurationException(subject, path, message), name => name == "Worker" ? "worker-1" : "demo")}";

        found.ShouldBe(origin);
        var incident = new Incident("", "run", "run", "", "", "", "", "", message, nameof(ConfigurationException), null, default) { Cause = found };
        IncidentRemedy.Closing(incident).ShouldEndWith(next);
        IncidentRemedy.Of(incident, "demo").Contains("spec").ShouldBe(origin == "spec:");
        IncidentRemedy.CauseOf(incident).ShouldBe(Causes.Other);
    }
}
