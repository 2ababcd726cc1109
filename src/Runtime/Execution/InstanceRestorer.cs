using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Execution;

internal static class InstanceRestorer
{
    public static WorkflowExecutionContext Restore(
        LoadedInstance loaded, WorkflowGraph graph, IServiceProvider services, CancellationToken cancellationToken)
    {
        var workflow = new WorkflowExecutionContext(services, graph, loaded.Row, cancellationToken);
        var contexts = new List<ContextState>();
        var variables = new List<InstancePart>();
        foreach (var part in loaded.Parts)
        {
            workflow.StoredParts.Add(part.Key);
            if (part.Key.StartsWith(PartKeys.ContextPrefix, StringComparison.Ordinal))
                contexts.Add(RuntimeJson.Deserialize<ContextState>(part.Json)!);
            else if (part.Key.StartsWith(PartKeys.VariablePrefix, StringComparison.Ordinal))
                variables.Add(part);
            else if (part.Key.StartsWith(EventInbox.PartPrefix, StringComparison.Ordinal))
                workflow.Inbox.Restore(part.Key, part.Json);
            else
                RestoreValues(workflow, part);
        }

        if (!contexts.Exists(state => state.ParentId is null))
            throw new InvalidOperationException($"The stored state of run '{workflow.Id}' is incomplete.");
        RestoreContexts(workflow, graph, contexts);
        foreach (var part in variables)
            RestoreVariable(workflow, part);
        foreach (var context in workflow.Contexts.Values)
            RestoreMemory(context);
        workflow.BookmarkList.AddRange(loaded.Bookmarks.Select(row => row.ToBookmark()));
        workflow.Changed.Clear();
        return workflow;
    }

    private static void RestoreValues(WorkflowExecutionContext workflow, InstancePart part)
    {
        switch (part.Key)
        {
            case PartKeys.Input:
                workflow.InputData = RuntimeJson.Deserialize<Dictionary<string, object?>>(part.Json)!;
                break;
            case PartKeys.Output:
                workflow.OutputData = RuntimeJson.Deserialize<Dictionary<string, object?>>(part.Json)!;
                break;
            case PartKeys.Properties:
                workflow.PropertyData = RuntimeJson.Deserialize<Dictionary<string, object?>>(part.Json)!;
                break;
            case Lineage.PartKey:
                workflow.Lineage = RuntimeJson.Deserialize<Lineage>(part.Json)!;
                break;
            case Unwinding.PartKey:
                workflow.RestoreUnwinding(part.Json);
                break;
            case PartKeys.HandledFailure:
                workflow.HandledFailure = RuntimeJson.Deserialize<string>(part.Json);
                break;
            case PartKeys.Outputs:
                workflow.Outputs = RuntimeJson.Deserialize<OutputRegister>(part.Json)!;
                break;
        }
    }

    private static void RestoreContexts(WorkflowExecutionContext workflow, WorkflowGraph graph, List<ContextState> states)
    {
        var children = states.ToLookup(state => state.ParentId);
        var queue = new Queue<(ContextState State, ActivityExecutionContext? Parent)>(
            children[null].Select(state => (state, (ActivityExecutionContext?)null)));
        while (queue.TryDequeue(out var next))
        {
            var node = graph.FindByNodeId(next.State.NodeId) ?? throw new InvalidOperationException(
                $"Run '{workflow.Id}' is at '{next.State.NodeId}', which its definition version does not have. Something else has changed "
                    + "the definition in the database.");
            var context = workflow.AddContext(next.Parent, node, next.State);
            foreach (var child in children[next.State.Id])
                queue.Enqueue((child, context));
        }
    }

    /// <summary>Variables that are kept in memory get their initial value, and so do those that a later version has added.</summary>
    private static void RestoreMemory(ActivityExecutionContext context)
    {
        if (context.Status != ActivityStatus.Pending && context.Activity is IVariableContainer container)
            foreach (var variable in container.Variables.Where(variable => variable.IsInMemory || !context.Blocks.ContainsKey(variable.Id)))
                context.WorkflowExecutionContext.Declare(context, variable);
    }

    private static void RestoreVariable(WorkflowExecutionContext workflow, InstancePart part)
    {
        var (contextId, variableId) = PartKeys.SplitVariable(part.Key);
        if (!workflow.Contexts.TryGetValue(contextId, out var context))
            return;
        var declared = (context.Activity as IVariableContainer)?.Variables.FirstOrDefault(variable => variable.Id == variableId);
        var block = new VariableBlock(contextId, declared ?? new Variable(variableId));
        block.Restore(part.Json);
        context.Blocks[variableId] = block;
    }
}
