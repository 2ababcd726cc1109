using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Rehearsal.Cloud.Resources;

internal sealed class InstanceEffects(CloudState state, IMachines machines) : IResource
{
    public IEnumerable<Route> Routes => [];

    public IEnumerable<Effect> Effects =>
    [
        new("create-instance", Created, o => Put(o, InstanceStates.Starting, InstanceStates.Error), CreateAsync),
        new("start-instance", Started, o => Put(o, InstanceStates.Starting, InstanceStates.Stopped), StartAsync),
        new("stop-instance", o => Put(o, InstanceStates.Stopping, InstanceStates.Stopped),
            o => Put(o, InstanceStates.Stopping, InstanceStates.Running), (o, cancellation) => machines.StopAsync(o.Target, cancellation)),
        new("reboot-instance", Rebooted, Rebooted, RebootAsync),
        new("delete-instance", Deleted, Kept, (o, cancellation) => machines.DeleteAsync(o.Target, cancellation)),
    ];

    internal IReadOnlyCollection<Machine> Running()
    {
        lock (state.Gate)
            return [.. state.Instances.All.Where(IsOn).Select(ToMachine)];

        static bool IsOn(InstanceRecord instance) =>
            instance is { HasMachine: true, State: InstanceStates.Running or InstanceStates.Rebooting or InstanceStates.Stopping };
    }

    private Task CreateAsync(OperationRecord operation, CancellationToken cancellationToken) =>
        Expecting(operation, InstanceStates.Starting) is { AutoStart: true } instance
            ? machines.CreateAsync(Machine(instance), cancellationToken) : Task.CompletedTask;

    private void Created(OperationRecord operation)
    {
        var instance = Demand(operation, InstanceStates.Starting);
        state.Instances.Put(instance.Id, instance with
        {
            State = instance.AutoStart ? InstanceStates.Running : InstanceStates.Stopped,
            HasMachine = instance.AutoStart,
            HasAddress = instance.PublicIpAssignment != "none",
        });
    }

    private Task StartAsync(OperationRecord operation, CancellationToken cancellationToken) =>
        Expecting(operation, InstanceStates.Starting) switch
        {
            null => Task.CompletedTask,
            { HasMachine: true } instance => machines.StartAsync(Machine(instance), cancellationToken),
            var instance => machines.CreateAsync(Machine(instance), cancellationToken),
        };

    private void Started(OperationRecord operation)
    {
        var instance = Demand(operation, InstanceStates.Starting);
        state.Instances.Put(instance.Id, instance with { State = InstanceStates.Running, HasMachine = true });
    }

    /// <summary>In the state of releases up to 0.7, an instance with a pending reboot is running.</summary>
    private async Task RebootAsync(OperationRecord operation, CancellationToken cancellationToken)
    {
        var instance = Expecting(operation, InstanceStates.Rebooting) ?? Expecting(operation, InstanceStates.Running);
        if (instance is not null)
            await machines.RebootAsync(instance.Id, cancellationToken);
    }

    private void Rebooted(OperationRecord operation) => Put(operation, InstanceStates.Rebooting, InstanceStates.Running);

    private void Deleted(OperationRecord operation)
    {
        state.Instances.Remove(operation.Target);
        state.UserData.Remove(operation.Target);
    }

    private void Kept(OperationRecord operation)
    {
        var before = operation.Arguments?.GetString();
        var next = before switch
        {
            InstanceStates.Running or InstanceStates.Rebooting => InstanceStates.Running,
            InstanceStates.Stopped => InstanceStates.Stopped,
            _ => InstanceStates.Error,
        };
        Put(operation, InstanceStates.Destroying, next);
    }

    private void Put(OperationRecord operation, string from, string to)
    {
        if (Expecting(operation, from) is { } instance)
            state.Instances.Put(instance.Id, instance with { State = to });
    }

    private InstanceRecord Demand(OperationRecord operation, string expected) =>
        Expecting(operation, expected) ?? throw Refusal.Conflict($"Instance '{operation.Subject}' was changed or deleted meanwhile");

    private InstanceRecord? Expecting(OperationRecord operation, string expected)
    {
        lock (state.Gate)
            return state.Instances.Find(operation.Target) is { } instance && instance.State == expected ? instance : null;
    }

    private Machine Machine(InstanceRecord instance)
    {
        lock (state.Gate)
            return ToMachine(instance);
    }

    private Machine ToMachine(InstanceRecord instance)
    {
        var type = InstanceTypeSpec.Find(instance.TypeId)!;
        var isPrivate = instance.PublicIpAssignment == "none";
        var addresses = PrivateNetworkResource.AddressesOf(instance);
        var address = !isPrivate ? instance.Address : addresses is [var first, ..] ? first : "";
        // Without a public address, user data is on a drive, where only some images look. They still need a network for downloads.
        var template = state.Templates.Find(instance.TemplateId);
        var readsDrive = template?.Url?.Contains("kubevirt", StringComparison.Ordinal) == true;
        var isRead = isPrivate == readsDrive && address.Length > 0;
        var userData = isRead && state.UserData.Find(instance.Id) is { } encoded ? UserDataCheck.Decode(encoded) : "";
        return new(instance.Id, instance.Name, address, userData, type.Cpus, type.Memory, instance.DiskSize)
        {
            PrivateAddresses = addresses,
            IsUefi = template?.BootMode == "uefi",
            ImageVersion = template?.Version,
        };
    }
}
