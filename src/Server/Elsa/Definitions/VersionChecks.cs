using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Warnings;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The faults and warnings of a new version of a workflow, whether it comes from Studio, the API or a file.</summary>
internal sealed class VersionChecks(IActivityRegistry registry, IWorkflowDefinitions definitions, Release release, ClusterRegistry clusters)
{
    /// <summary>Mistakes beyond those that the runtime refuses. A stored version that has them still runs.</summary>
    public List<DefinitionFault> Faults(JsonObject document)
    {
        var faults = UnreachableSteps.Faults(document, registry)
            .Concat(TriggersWithoutCluster.Faults(document, definitions))
            .Concat(MissingSteps.Faults(new(document)));
        return [.. faults.Select(fault => StepNames.FaultOf(fault.Step, fault.Reason, registry))];
    }

    /// <summary>Throws with all faults of a draft. It passes a version that is published already.</summary>
    public void Require(WorkflowDefinition draft)
    {
        if (draft.IsPublished)
            return;

        var faults = definitions.Validate(draft.Document.ToJsonString());
        if (faults.Count == 0)
            faults = Faults(draft.Document);
        if (faults.Count > 0)
            throw new DefinitionException(draft.DefinitionId, faults);
    }

    public IReadOnlyList<StepWarning> Warnings(JsonObject document) =>
    [
        .. definitions.Warnings(document),
        .. ReferenceChecks.Warnings(document, registry),
        .. MissingSteps.Warnings(new(document)),
        .. NameWarnings.OfCordons(new(document)),
        .. VerdictNotes.Untested(definitions.Verdicts(document)),
        .. DrawingWarnings(document),
    ];

    /// <summary>Also those that depend on the host's other workflows and its clusters.</summary>
    public async Task<IReadOnlyList<StepWarning>> WarningsAsync(WorkflowDefinition version)
    {
        List<StepWarning> warnings = [.. Warnings(version.Document)];
        var known = await clusters.ListAsync();
        warnings.AddRange(new WrittenNames(version.Document).Faults(known, ofRun: null));
        warnings.AddRange(NameWarnings.OfPools(new(version.Document), known));
        if (WorkflowCalls.HasCalls(version.Document))
        {
            var published = await definitions.ListAsync(VersionOptions.Published);
            warnings.AddRange(new WorkflowCalls(published.Prepend(version).Select(one => one.Document)).WarningsFor(version.DefinitionId));
        }

        return warnings;
    }

    /// <summary>The steps with a warning, and those that contain them.</summary>
    public static IReadOnlyList<string> StepsToMark(JsonObject document, IEnumerable<StepWarning> warnings) =>
    [
        .. new WorkflowDrawing(document).Steps
            .IntersectBy(warnings.Select(warning => warning.StepId), step => step.Id)
            .SelectMany(step => step.Containers.Append(step))
            .Select(step => step.Id)
            .Distinct(),
    ];

    /// <summary>The published workflows that embed another version of this one than the published one.</summary>
    public async Task<IReadOnlyList<string>> LeftBehindAsync(string definitionId)
    {
        var published = await definitions.ListAsync(VersionOptions.Published);
        var current = published.FirstOrDefault(one => one.DefinitionId == definitionId);
        var users =
            from user in published
            from step in DefinitionNodes.All(user.Document["root"])
            where current is not null && References.Text(step["workflowDefinitionId"]) == definitionId
            where References.Text(step["workflowDefinitionVersionId"]) != current!.Id
            select $"'{user.Name ?? user.DefinitionId}' ({user.DefinitionId}) still runs version {step["version"]} of this workflow. "
                + "Update that step, and publish it.";
        return [.. users.Distinct()];
    }

    /// <summary>The outcomes that will stop a run.</summary>
    public IReadOnlyList<string> Stops(JsonObject document) => [.. VerdictNotes.Stops(definitions.Verdicts(document))];

    /// <summary>A shipped workflow reports its failures through its goal, so only the warnings about edits are left.</summary>
    private IEnumerable<StepWarning> DrawingWarnings(JsonObject document)
    {
        var shipped = release.Find($"{document["definitionId"]}");
        return WarningsOf(new(document)).Except(shipped is null ? [] : WarningsOf(new(shipped.Document)));

        IEnumerable<StepWarning> WarningsOf(WorkflowDrawing drawing) =>
            [.. LoopWarnings.Of(drawing), .. DeadStepWarnings.Of(drawing, registry), .. FailurePathWarnings.Of(drawing)];
    }
}
