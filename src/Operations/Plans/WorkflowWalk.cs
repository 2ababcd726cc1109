using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Previews;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Plans;

/// <summary>By id: the shipped workflows that the next run publishes before it starts.</summary>
internal delegate Task<IReadOnlyDictionary<string, JsonObject>> UnpublishedWorkflows();

/// <summary>Lets the runtime walk the workflows, and the activities preview their steps.</summary>
internal sealed class WorkflowWalk(IServiceProvider services, UnpublishedWorkflows unpublished) : IWorkflowWalk
{
    /// <summary>Operations that start each other would be walked without end.</summary>
    private const int MostOperations = 20;

    public Task WalkAsync(
        string workflow, IDictionary<string, object?> input, Preview preview, CancellationToken cancellationToken) =>
        WalkAsync(new(workflow) { Input = input }, preview, cancellationToken);

    /// <summary>Takes the request's version and begins at its trigger, if it names them.</summary>
    public async Task WalkAsync(StartRequest start, Preview preview, CancellationToken cancellationToken)
    {
        var documents = (await unpublished()).ToDictionary();
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var named = start.DefinitionVersionId is { } id ? await definitions.FindByVersionIdAsync(id, cancellationToken) : null;
        if (named is { IsPublished: false })
            documents[named.DefinitionId] = named.Document;

        await WalkAsync(start, documents, preview, cancellationToken);
    }

    public async Task WalkOperationAsync(
        string operation, JsonObject inputs, Preview preview, CancellationToken cancellationToken)
    {
        if (++preview.Part<Nesting>().Operations > MostOperations)
            throw new ConfigurationException("The workflow", "", $"It starts more than {MostOperations} operations.");

        var started = WorkflowOperations.Named(operation);
        var declared = await InputsOfAsync(started, cancellationToken);
        var input = RunInputReader.Read(started, declared, inputs, preview.Plan.Name);
        await WalkAsync(operation, input.Values, preview, cancellationToken);

        // The steps of all other operations list their losses themselves.
        if (started.Footprint.Does(Duties.RotateAuthorities))
        {
            foreach (var loss in await started.LossesAsync(new(services, input, cancellationToken)))
                preview.Losses.Enqueue(loss);
        }
    }

    /// <summary>The run and its active children keep their versions. Later children get those that the run has pinned.</summary>
    public async Task WalkRunAsync(string run, Preview preview, CancellationToken cancellationToken)
    {
        var instances = services.GetRequiredService<IWorkflowInstances>();
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var instance = await instances.GetAsync(run, cancellationToken);
        var children = await instances.DescendantsAsync(run, cancellationToken);

        var documents = (await unpublished()).ToDictionary();
        foreach (var pinned in await definitions.PinnedAsync(instance.RootInstanceId, cancellationToken))
            documents[pinned.DefinitionId] = pinned.Document;
        foreach (var member in children.Where(child => child.FinishedAt is null).Append(instance))
        {
            if (await definitions.FindByVersionIdAsync(member.DefinitionVersionId, cancellationToken) is { } own)
                documents[member.DefinitionId] = own.Document;
        }

        await WalkAsync(new(instance.DefinitionId) { Input = RunInput.Of(instance).Values }, documents, preview, cancellationToken);
    }

    /// <summary>The inputs that the operation's workflow declares.</summary>
    public async Task<JsonArray> InputsOfAsync(Operation operation, CancellationToken cancellationToken)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var document = (await unpublished()).GetValueOrDefault(operation.Id);
        if (document is null)
        {
            var published = await definitions.FindAsync(operation.Id, VersionOptions.Published, cancellationToken);
            document = published?.Document
                ?? throw new ConfigurationException("The plan", "", $"No version of '{operation.Id}' is published.");
        }

        return document["inputs"] as JsonArray ?? [];
    }

    private async Task WalkAsync(
        StartRequest start,
        IReadOnlyDictionary<string, JsonObject> documents,
        Preview preview,
        CancellationToken cancellationToken)
    {
        var visitor = new PlanVisitor(preview, services.GetRequiredService<Release>(), cancellationToken);
        var previews = services.GetRequiredService<IWorkflowPreviews>();
        await previews.WalkAsync(start.DefinitionId, start.TriggerActivityId, start.Input, documents, visitor, cancellationToken);
        await services.GetRequiredService<RunEnds>().PreviewAsync(start.DefinitionId, preview, cancellationToken);
    }

    private sealed class Nesting
    {
        public int Operations { get; set; }
    }
}
