using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Previews;

internal sealed class WorkflowPreviews(IServiceProvider services) : IWorkflowPreviews
{
    public async Task WalkAsync(
        string definitionId,
        string? triggerActivityId,
        IDictionary<string, object?> input,
        IReadOnlyDictionary<string, JsonObject> unpublished,
        IStepVisitor visitor,
        CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        var dispatcher = ActivatorUtilities.CreateInstance<PreviewDispatcher>(services, unpublished);
        var definition = await dispatcher.PublishedAsync(definitionId);
        var root = RootOf(definitionId) with
        {
            DefinitionVersionId = definition.Id,
            Version = definition.Version,
            TriggerActivityId = triggerActivityId,
        };

        var walk = new PreviewWalk(new WithDispatcher(scope.ServiceProvider, dispatcher), visitor, cancellationToken);
        await walk.RunAsync(InstanceFactory.Create(root, input), depth: 0);
    }

    public async Task<TestedStep> TestAsync(StepTest test, IStepVisitor visitor, CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        var dispatcher = ActivatorUtilities.CreateInstance<PreviewDispatcher>(services, new Dictionary<string, JsonObject>());
        var ofWalk = new WithDispatcher(scope.ServiceProvider, dispatcher);
        var graph = services.GetRequiredService<DefinitionReader>().ReadAround(test.Step);
        var workflow = new WorkflowExecutionContext(ofWalk, graph, RootOf(graph.Workflow.DefinitionId), cancellationToken);
        return await new PreviewWalk(ofWalk, visitor, cancellationToken).TestAsync(test.Arrange(workflow));
    }

    private InstanceRow RootOf(string definitionId)
    {
        var id = IdentityGenerator.GenerateId();
        return new()
        {
            Id = id,
            DefinitionId = definitionId,
            DefinitionVersionId = "",
            RootInstanceId = id,
            CreatedAt = services.GetRequiredService<TimeProvider>().GetUtcNow(),
        };
    }

    private sealed class WithDispatcher(IServiceProvider services, ChildDispatcher dispatcher) : IServiceProvider
    {
        public object? GetService(Type serviceType) =>
            serviceType == typeof(ChildDispatcher) ? dispatcher : services.GetService(serviceType);
    }
}
