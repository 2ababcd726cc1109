using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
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
        var id = IdentityGenerator.GenerateId();
        var root = new InstanceRow
        {
            Id = id,
            DefinitionId = definitionId,
            DefinitionVersionId = definition.Id,
            Version = definition.Version,
            RootInstanceId = id,
            TriggerActivityId = triggerActivityId,
            CreatedAt = services.GetRequiredService<TimeProvider>().GetUtcNow(),
        };

        var walk = new PreviewWalk(new WithDispatcher(scope.ServiceProvider, dispatcher), visitor, cancellationToken);
        await walk.RunAsync(InstanceFactory.Create(root, input), depth: 0);
    }

    private sealed class WithDispatcher(IServiceProvider services, ChildDispatcher dispatcher) : IServiceProvider
    {
        public object? GetService(Type serviceType) =>
            serviceType == typeof(ChildDispatcher) ? dispatcher : services.GetService(serviceType);
    }
}
