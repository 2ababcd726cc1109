using System.Runtime.CompilerServices;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Cloud.Resources;

internal sealed class InstanceResource(CloudState state, OperationQueue queue, UserDataCheck userDataCheck) : IResource
{
    internal const string Kind = "instance";

    /// <summary>An instance can be scaled within its family, and among these.</summary>
    private static readonly string[] RelatedFamilies = ["standard", "cpu", "memory"];

    public IEnumerable<Route> Routes =>
    [
        new("GET instance", List),
        new("GET instance/*", call => InstanceShape.Whole(Find(call), state)),
        new("GET console/*", call => Json.Of(("host", "console.invalid"), ("path", $"{Find(call).Id}"))),
        new("PUT instance/*", Update),
        new("DELETE instance/*", Delete),
        new("PUT instance/*:start",
            call => Switch(call, "start", InstanceStates.Stopped, InstanceStates.Starting, "Only stopped instances can be started.")),
        new("PUT instance/*:stop",
            call => Switch(call, "stop", InstanceStates.Running, InstanceStates.Stopping, "Only running instances can be stopped.")),
        new("PUT instance/*:reboot",
            call => Switch(call, "reboot", InstanceStates.Running, InstanceStates.Rebooting, "Only running instances can be rebooted.")),
        new("PUT instance/*:resize-disk", ResizeDisk, "resize-instance-disk"),
        new("PUT instance/*:scale", Scale, "scale-instance"),
        new("PUT instance/*:add-protection", call => Protect(call, true)),
        new("PUT instance/*:remove-protection", call => Protect(call, false)),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("update-instance", Change),
        new("resize-instance-disk", Change),
        new("scale-instance", Change),
        new("protect-instance"),
    ];

    private InstanceRecord Find(Call call) =>
        state.Instances.Find(call.Id) is { } instance && call.Sees(instance.Zone) ? instance : throw Refusal.NotFound("Instance");

    private JsonObject List(Call call)
    {
        var address = call.Query["ip-address"].ToString();
        var holders = state.ElasticIps.All.FirstOrDefault(e => e.Address == address)?.Id;
        var instances = state.Instances.All.Where(i =>
            call.Sees(i.Zone) && (address.Length == 0 || (i.HasAddress && i.Address == address)
                || (holders is { } id && i.ElasticIps.Contains(id))));
        return Json.Of(("instances", Json.Array(instances.Select(InstanceShape.Listed))));
    }

    private JsonObject Update(Call call)
    {
        var instance = Find(call);
        if (call.Body.Text("user-data", int.MaxValue) is { } userData)
            userDataCheck.Check(userData);
        var arguments = JsonSerializer.SerializeToElement(
            new InstanceChange(call.Body.Text("name"), call.Body.Text("user-data", int.MaxValue), call.Body.Labels()), StateJson.Options);
        return queue.Start("update-instance", instance.Id, instance.Name, Durations.Update, Kind, arguments: arguments);
    }

    private JsonObject ResizeDisk(Call call)
    {
        var instance = FindStopped(call);
        var size = call.Body.Number("disk-size", 10, 51200) ?? throw Refusal.Bad("'disk-size' is required");
        if (size < instance.DiskSize)
            throw Refusal.Bad("The disk can only grow.");
        return Start("resize-instance-disk", instance, new InstanceChange(null, null, null) { DiskSize = size });
    }

    private JsonObject Scale(Call call)
    {
        var instance = FindStopped(call);
        var type = InstanceTypeSpec.Find(call.Body.RequiredId("instance-type")) ?? throw Refusal.NotFound("Instance type");
        var family = InstanceTypeSpec.Find(instance.TypeId)!.Family;
        var areRelated = RelatedFamilies.Contains(family) && RelatedFamilies.Contains(type.Family);
        if (family != type.Family && !areRelated)
            throw Refusal.Bad("The new instance type must be within the same family.");
        return Start("scale-instance", instance, new InstanceChange(null, null, null) { TypeId = type.Id });
    }

    private InstanceRecord FindStopped(Call call)
    {
        var instance = Find(call);
        return instance.State == InstanceStates.Stopped ? instance : throw Refusal.Bad("The instance needs to be stopped.");
    }

    private JsonObject Start(string command, InstanceRecord instance, InstanceChange change)
    {
        var arguments = JsonSerializer.SerializeToElement(change, StateJson.Options);
        return queue.Start(command, instance.Id, instance.Name, Durations.Update, Kind, arguments: arguments);
    }

    private void Change(OperationRecord operation)
    {
        var instance = state.Instances.Find(operation.Target) ?? throw Refusal.NotFound("Instance");
        var change = operation.Arguments!.Value.Deserialize<InstanceChange>(StateJson.Options)!;
        state.Instances.Put(instance.Id, instance with
        {
            Name = change.Name ?? instance.Name,
            Labels = change.Labels ?? instance.Labels,
            DiskSize = change.DiskSize ?? instance.DiskSize,
            TypeId = change.TypeId ?? instance.TypeId,
        });
        if (change.UserData is not null)
            state.UserData.Put(instance.Id, change.UserData);
    }

    private JsonObject Switch(Call call, string verb, string from, string to, string refusal)
    {
        var instance = Find(call);
        if (instance.State != from)
            throw Refusal.Bad(refusal);
        state.Instances.Put(instance.Id, instance with { State = to });
        return queue.Start($"{verb}-instance", instance.Id, instance.Name, Durations.Power, verb == "reboot" ? Kind : null);
    }

    private JsonObject Delete(Call call)
    {
        var instance = Find(call);
        if (instance.IsProtected)
            throw new Refusal(403, $"Operation delete-instance on "
                + $"resource {instance.Id} is forbidden - reason: manual instance protection");
        if (state.Volumes.All.Any(v => v.Instance == instance.Id))
            throw Refusal.Conflict("Instance has attached volumes");
        if (instance.State != InstanceStates.Destroying)
            state.Instances.Put(instance.Id, instance with { State = InstanceStates.Destroying });
        var before = JsonSerializer.SerializeToElement(instance.State, StateJson.Options);
        return queue.Start("delete-instance", instance.Id, instance.Name, Durations.Delete, Kind, arguments: before);
    }

    private JsonObject Protect(Call call, bool isProtected)
    {
        var instance = Find(call);
        state.Instances.Put(instance.Id, instance with { IsProtected = isProtected });
        return queue.Start("protect-instance", instance.Id, instance.Name, Durations.Update, Kind);
    }
}

internal sealed record InstanceChange(string? Name, string? UserData, IReadOnlyDictionary<string, string>? Labels)
{
    public int? DiskSize { get; init; }

    public Guid? TypeId { get; init; }
}

/// <summary>The API shows more of an instance when it is requested by id.</summary>
internal static class InstanceShape
{
    private static readonly ConditionalWeakTable<InstanceRecord, object> Written = [];

    /// <summary>Each launch lists all instances, and few have changed since the last list.</summary>
    internal static JsonObject Listed(InstanceRecord instance) =>
        JsonObject.Create((JsonElement)Written.GetValue(instance, one => JsonSerializer.SerializeToElement(Thin(one))))!;

    internal static JsonObject Thin(InstanceRecord instance) => Json.Of(
        ("id", instance.Id),
        ("name", instance.Name),
        ("state", instance.State),
        ("created-at", instance.CreatedAt),
        ("instance-type", Reply.Ref(instance.TypeId)),
        ("template", Reply.Ref(instance.TemplateId)),
        ("labels", Reply.Texts(instance.Labels)),
        ("security-groups", Json.Array(instance.SecurityGroups.Select(Reply.Ref))),
        ("private-networks", Json.Array(instance.PrivateNetworks.Select(Reply.Ref))),
        ("ssh-key", instance.SshKeys.Count > 0 ? Key(instance.SshKeys[0]) : null),
        ("ssh-keys", Json.Array(instance.SshKeys.Select(Key))),
        ("mac-address", instance.MacAddress),
        ("public-ip-assignment", instance.PublicIpAssignment),
        ("public-ip", instance.HasAddress ? instance.Address : null));

    internal static JsonObject Whole(InstanceRecord instance, CloudState state)
    {
        var shape = Thin(instance);
        shape["disk-size"] = instance.DiskSize;
        shape["disk-encrypted"] = true;
        shape["snapshots"] = new JsonArray();
        // The official CLI fails if these are missing.
        foreach (var name in new[] { "secureboot-enabled", "tpm-enabled", "application-consistent-snapshot-enabled" })
            shape[name] = false;
        shape["anti-affinity-groups"] = Json.Array(instance.AntiAffinityGroups.Select(state.AntiAffinityGroups.Find)
            .OfType<AntiAffinityGroupRecord>()
            .Select(g => Json.Of(("id", g.Id), ("name", g.Name), ("description", g.Description))));
        shape["elastic-ips"] = Json.Array(instance.ElasticIps.Select(state.ElasticIps.Find).OfType<ElasticIpRecord>()
            .Select(e => Json.Of(("id", e.Id), ("ip", e.Address))));
        if (state.UserData.Find(instance.Id) is { } userData)
            shape["user-data"] = userData;
        return shape;
    }

    private static JsonObject Key(string name) => Json.Of(("name", name));
}
