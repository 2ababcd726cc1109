using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>Assumption: names are unique, and a group with members cannot be deleted.</summary>
internal sealed class AntiAffinityGroupResource(CloudState state, OperationQueue queue, FaultPlan faults) : IResource
{
    internal const string Kind = "anti-affinity-group";

    public IEnumerable<Route> Routes =>
    [
        new("GET anti-affinity-group", _ => Json.Of(("anti-affinity-groups", Json.Array(Listed.Select(Shape))))),
        new("GET anti-affinity-group/*", call => Shape(Find(call))),
        new("POST anti-affinity-group", Create),
        new("DELETE anti-affinity-group/*", Delete),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-anti-affinity-group", Undo: o => state.AntiAffinityGroups.Remove(o.Target)),
        new("delete-anti-affinity-group", o => state.AntiAffinityGroups.Remove(o.Target)),
    ];

    /// <summary>With the fault late-list, a group appears and takes its name only when its creation has ended.</summary>
    private IEnumerable<AntiAffinityGroupRecord> Listed =>
        state.AntiAffinityGroups.All.Where(group => !faults.IsOn(FaultNames.LateList) || !IsBeingCreated(group));

    private bool IsBeingCreated(AntiAffinityGroupRecord group) =>
        state.Operations.All.Any(one => one is { IsPending: true, Command: "create-anti-affinity-group" } && one.Target == group.Id);

    private AntiAffinityGroupRecord Find(Call call) =>
        state.AntiAffinityGroups.Find(call.Id) ?? throw Refusal.NotFound("Anti-affinity group");

    private IEnumerable<InstanceRecord> Members(Guid id) => state.Instances.All.Where(i => i.AntiAffinityGroups.Contains(id));

    private JsonObject Shape(AntiAffinityGroupRecord group) => Json.Of(
        ("id", group.Id), ("name", group.Name), ("description", group.Description),
        ("instances", Json.Array(Members(group.Id).Select(i => Reply.Ref(i.Id)))));

    private JsonObject Create(Call call)
    {
        var name = call.Body.RequiredText("name");
        if (Listed.Any(g => g.Name == name))
            throw Refusal.Conflict($"Anti-affinity group '{name}' already exists");
        var group = new AntiAffinityGroupRecord(Surroundings.Current.NewId(), name, call.Body.Text("description"));
        state.AntiAffinityGroups.Put(group.Id, group);
        return queue.Start("create-anti-affinity-group", group.Id, name, Durations.Group, Kind);
    }

    private JsonObject Delete(Call call)
    {
        var group = Find(call);
        if (Members(group.Id).Any())
            throw new Refusal(412, "Cannot delete group when it's in use by virtual machines");
        return queue.Start("delete-anti-affinity-group", group.Id, group.Name, Durations.Group, Kind);
    }
}
