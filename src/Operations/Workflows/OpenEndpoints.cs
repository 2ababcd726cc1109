using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Workflows;

/// <summary>Anybody can call an open endpoint, so no run that it causes may touch a cluster.</summary>
internal static class OpenEndpoints
{
    /// <summary>Faults that prevent publishing. Events, and calls whose target is computed or changes later, are left to the run.</summary>
    public static IEnumerable<(JsonObject Step, string Reason)> Faults(JsonObject document, CalledWorkflow called)
    {
        var steps = DefinitionNodes.All(document["root"]).ToList();
        if (!steps.Where(DefinitionNodes.IsTrigger).Any(IsOpen))
            return [];

        return
            from step in steps
            where StepReach.WithCalled(step, called).OfType<JsonObject>().Any(StepReach.TouchesCluster)
            select (step, "Anybody could start this step, which reaches a cluster. Switch on 'Authorize' in the HTTP endpoint.");
    }

    /// <summary>The runtime passes the starter on to every run that this one calls, or starts with an event.</summary>
    public static StartRequest Mark(StartRequest start)
    {
        // A suspended operation would block the cluster's other operations.
        if (Operation.Find(start.DefinitionId) is not null)
            throw new ForbiddenException($"An open endpoint starts no operation. {AdviceFor(start.DefinitionId)}");

        var sender = Caller.Current ?? new("anybody", Person: null, Clusters: null);
        var starter = sender with { OpenEndpoint = start.DefinitionId };
        return start with { Starter = starter.ToJson() };
    }

    public static void Admit(ActivityExecutionContext step)
    {
        if (!StepReach.TouchesCluster(step.Activity.GetType()))
            return;
        if (Caller.Of(step.WorkflowExecutionContext)?.OpenEndpoint is { } workflow)
            throw new ConfigurationException("The step", "", $"Anybody could have started it. {AdviceFor(workflow)}");
    }

    private static bool IsOpen(JsonObject step) =>
        $"{step["type"]}" == HttpEndpoint.TypeName && DefinitionNodes.Literal(step["authorize"])?.ToLowerInvariant() == "false";

    private static string AdviceFor(string workflow) => $"Switch on 'Authorize' in the HTTP endpoint of '{workflow}'.";
}
