using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// Restores a run without its definition, from whatever is readable. Its activities only have the names that the execution records kept,
/// so the run can be ended, but not executed.
/// </summary>
internal static class StandInRestorer
{
    private const string RootId = "Workflow1";
    private static readonly ActivityDescriptor Descriptor = ActivityDescriptors.Of(typeof(Workflow));

    public static WorkflowExecutionContext Restore(LoadedInstance loaded, List<ActivityExecutionRecord> records, IServiceProvider services)
    {
        var children = loaded.Parts.Where(part => part.Key.StartsWith(PartKeys.ContextPrefix, StringComparison.Ordinal))
            .Select(Read<ContextState>).OfType<ContextState>().ToLookup(state => state.ParentId);
        var byId = records.ToDictionary(record => record.Id);
        var rootState = children[null].FirstOrDefault()
            ?? new ContextState { Id = InstanceFactory.Hash($"{loaded.Row.Id}|root"), NodeId = RootId };
        var root = NodeOf(rootState, null);
        var workflow = new WorkflowExecutionContext(services, new(root, recordsOutputs: false), loaded.Row, CancellationToken.None);
        Add(null, root, rootState);
        workflow.StoredParts.UnionWith(loaded.Parts.Select(part => part.Key));
        workflow.BookmarkList.AddRange(loaded.Bookmarks);
        if (loaded.Parts.FirstOrDefault(part => part.Key == PartKeys.Input) is { } input)
            workflow.InputData = Read<Dictionary<string, object?>>(input) ?? [];
        return workflow;

        void Add(ActivityExecutionContext? parent, ActivityNode node, ContextState state)
        {
            var context = workflow.AddContext(parent, node, state);
            foreach (var child in children[state.Id])
                Add(context, NodeOf(child, node), child);
        }

        ActivityNode NodeOf(ContextState state, ActivityNode? parent) =>
            new(StandIn(state.NodeId, byId.GetValueOrDefault(state.Id)), Descriptor, parent);
    }

    private static Workflow StandIn(string nodeId, ActivityExecutionRecord? record)
    {
        var activity = new Workflow { Id = nodeId[(nodeId.LastIndexOf(':') + 1)..], NodeId = nodeId };
        if (record is not null)
        {
            (activity.Type, activity.Version, activity.Name) = (record.ActivityType, record.ActivityTypeVersion, record.ActivityName);
            activity.Metadata["displayText"] = record.DisplayName;
        }

        return activity;
    }

    private static T? Read<T>(InstancePart part)
        where T : class
    {
        try
        {
            return RuntimeJson.Deserialize<T>(part.Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
