using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>What must hold before a suspended run gets other inputs. A correction must not achieve what a start would refuse.</summary>
internal sealed class InputCorrections(
    IWorkflowInstances instances, IWorkflowDefinitions definitions, Release release, RunAccess access, StartChecks checks,
    ApprovalBook book)
{
    /// <summary>With these steps, the author of a workflow checks its inputs.</summary>
    private static readonly string[] Checking =
        ["FlowDecision", "FlowSwitch", "If", "Switch", "While", "RunJavaScript", "RunCSharp", "SetVariable"];

    /// <summary>The version that the run executes. Null unless it is a user's own workflow that no other run has called.</summary>
    public async Task<WorkflowDefinition?> FindWorkflowAsync(WorkflowInstance run, CancellationToken token)
    {
        if (run.ParentInstanceId is not null || release.Find(run.DefinitionId) is not null)
            return null;

        return await definitions.FindByVersionIdAsync(run.DefinitionVersionId, token);
    }

    /// <summary>Returns the values that differ from the run's, and describes them in the audit log.</summary>
    public async Task<Dictionary<string, object?>> CheckAsync(
        Requester requester, string id, IReadOnlyDictionary<string, string> texts, CancellationToken token)
    {
        var run = await instances.GetAsync(id, token);
        var workflow = await FindWorkflowAsync(run, token)
            ?? throw Refusal(id, "Only a run of your own workflows takes other inputs, not an operation or a called workflow.");
        var changed = ReadChanges(workflow, run, texts);
        if (changed.Count == 0)
            return changed;

        var drawing = new WorkflowDrawing(workflow.Document);
        var done = (await instances.ExecutionsAsync(id, null, isCompleted: true, token)).Select(step => step.ActivityId).ToHashSet();
        var finished = drawing.Steps.Where(step => done.Contains(step.Id)).ToList();
        await CheckStartAsync(requester, run, changed, finished, token);
        await RefuseAfterApprovalAsync(id, token);
        if (!requester.IsAdmin)
            RefuseCheckedInputs(finished, changed.Keys);

        var changes = changed.Select(one =>
            $"{one.Key}: {OwnInputs.TextOf(run.Input.GetValueOrDefault(one.Key))} -> {OwnInputs.TextOf(one.Value)}");
        AuditTrail.Describe($"Retry a run with corrected inputs: {string.Join(", ", changes)}");
        return changed;
    }

    private static RunStateException Refusal(string run, string reason) =>
        new(run, $"The inputs of run '{run}' were not changed. {reason} Cancel the run, and start it again.");

    private static Dictionary<string, object?> ReadChanges(
        WorkflowDefinition workflow, WorkflowInstance run, IReadOnlyDictionary<string, string> texts)
    {
        var faults = new List<ConfigurationFault>();
        var values = OwnInputs.ConvertGiven(workflow, texts, faults);
        if (faults.Count > 0)
            throw OwnInputs.Refusal(workflow, faults);

        return RuntimeJson.Deserialize<Dictionary<string, object?>>(values.ToJsonString())!
            .Where(value => RuntimeJson.Serialize(value.Value) != RuntimeJson.Serialize(run.Input.GetValueOrDefault(value.Key)))
            .ToDictionary();
    }

    private static void RefuseCheckedInputs(List<DrawnStep> finished, IEnumerable<string> changed)
    {
        var refusals =
            from step in finished
            where Checking.Any(type => step.Type == $"Elsa.{type}")
            from name in changed
            where step.Expressions.Any(expression => expression.ReadsInput(name))
            select $"correct the input '{name}', because the finished step '{step.Name}' may have checked its old value";
        var refusal = refusals.FirstOrDefault();
        if (refusal is not null)
            throw new AdminOnlyException(refusal);
    }

    private async Task CheckStartAsync(
        Requester requester, WorkflowInstance run, Dictionary<string, object?> changed, List<DrawnStep> finished, CancellationToken token)
    {
        var endpoint = finished.Find(step => step.Type == HttpEndpoint.TypeName && DefinitionNodes.IsTrigger(step.Node));
        var start = new StartRequest(run.DefinitionId)
        {
            DefinitionVersionId = run.DefinitionVersionId,
            TriggerActivityId = endpoint?.Id,
            Input = changed.UnionBy(run.Input, value => value.Key).ToDictionary(),
        };
        await checks.CheckClustersAsync(await access.RequireStartAsync(requester, start, token), token);
    }

    /// <summary>An approver has seen the old inputs.</summary>
    private async Task RefuseAfterApprovalAsync(string run, CancellationToken token)
    {
        var members = (await instances.DescendantsAsync(run, token)).Select(child => child.Id).Append(run).ToHashSet();
        var approvals = await book.ListAsync(cluster: null, token);
        var asked = approvals.FirstOrDefault(one => members.Contains(one.Instance) && one.Decision is null or Approval.Approved);
        if (asked is not null)
            throw Refusal(run, $"The approval '{asked.Subject}' is for its present inputs.");
    }
}
