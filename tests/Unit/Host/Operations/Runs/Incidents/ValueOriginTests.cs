using Masterplan.Activities.Workflows.Steps;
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
    [InlineData("", "worker-1", null, "run-input:Worker", "runs retry --input Worker=VALUE r")]
    [InlineData("", null, "Node", "run-input:Worker", "runs retry --input Worker=VALUE r")]
    [InlineData("", "v1.3", null, "step-input:Version", "runs retry --latest r")]
    [InlineData("workers.count", null, null, "earlier-step:Workers", "runs retry --latest r")]
    [InlineData("etcd.version", null, null, "spec", "runs cancel r")]
    [InlineData("", null, null, "unknown", "runs retry r")]
    public void The_origin_is_found_by_the_path_the_value_or_the_input_of_a_fault(string path, string? value, string? input, string origin, string next)
    {
        var fault = new ConfigurationException("Node 'worker-1'", path, "It does not fit v1.3.") { Value = value, Input = input };

        var found = Causes.Write(ValueOrigin.Of(Inputs, fault, name => name == "Worker" ? "worker-1" : "demo"));

        found.ShouldBe(origin);
        var incident = new Incident("", "r", "r", "", "", "", "", "", fault.Message, nameof(ConfigurationException), null, default) { Cause = found };
        IncidentRemedy.Closing([incident], "r", hint => hint.Line).ShouldEndWith(next);
        $"{IncidentRemedy.Of(incident, "demo", "r").Text}".Contains("spec").ShouldBe(origin == "spec");
    }
}
