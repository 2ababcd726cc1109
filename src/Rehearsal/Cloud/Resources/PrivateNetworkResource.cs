using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>Each zone has two private networks, of which one has DHCP. Clients cannot create others.</summary>
internal sealed class PrivateNetworkResource(CloudState state, OperationQueue queue, RehearsalAddresses addresses,
    IMachines machines) : IResource
{
    private const string Kind = "private-network";
    private const string Managed = "backend";
    private const string Prefix = "172.20";
    private static readonly string[] Names = [Managed, "storage"];

    public IEnumerable<Route> Routes =>
    [
        new("GET private-network", call => Json.Of(("private-networks", Json.Array(Names.Select(name => Shape(call, name)))))),
        new("GET private-network/*", Whole),
        new("PUT private-network/*:attach", call => Move(call, "attach-instance-to-private-network")),
        new("PUT private-network/*:detach", call => Move(call, "detach-instance-from-private-network")),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("attach-instance-to-private-network", o => Attach(o, true), OnMachine: (o, cancellation) => PlugAsync(o, true, cancellation)),
        new("detach-instance-from-private-network", o => Attach(o, false),
            OnMachine: (o, cancellation) => PlugAsync(o, false, cancellation)),
    ];

    internal static IReadOnlyList<string> AddressesOf(InstanceRecord instance) =>
        [.. instance.PrivateNetworks.Select(network => AddressOf(instance, network)).OfType<string>()];

    /// <summary>The end of the public address, so that nothing else has to be stored.</summary>
    private static string? AddressOf(InstanceRecord instance, Guid network) =>
        Zones.All.Any(zone => network == IdOf(zone, Managed))
            ? string.Join('.', instance.Address.Split('.')[2..].Prepend(Prefix))
            : null;

    private static Guid IdOf(string zone, string name) => StableId.Of($"{Kind} {zone} {name}");

    private JsonObject Shape(Call call, string name) => name != Managed ? Json.Of(("id", IdOf(call.Zone, name)), ("name", name)) : Json.Of(
        ("id", IdOf(call.Zone, name)), ("name", name),
        ("netmask", "255.255.255.0"),
        ("start-ip", $"{Prefix}.{addresses.Block}.2"),
        ("end-ip", $"{Prefix}.{addresses.Block}.254"),
        ("options", Json.Of(("routers", new JsonArray($"{Prefix}.{addresses.Block}.1")))));

    private JsonObject Whole(Call call)
    {
        var shape = Shape(call, Find(call));
        var leases = state.Instances.All.Where(i => i.PrivateNetworks.Contains(call.Id) && AddressOf(i, call.Id) is not null)
            .Select(i => Json.Of(("instance-id", i.Id), ("ip", AddressOf(i, call.Id))));
        if (Json.ArrayOrNothing(leases) is { } list)
            shape["leases"] = list;
        return shape;
    }

    private static string Find(Call call) =>
        Names.FirstOrDefault(name => IdOf(call.Zone, name) == call.Id) ?? throw Refusal.NotFound("Private network");

    private JsonObject Move(Call call, string command)
    {
        var name = Find(call);
        var instance = state.InstanceOf(call);
        return queue.Start(command, call.Id, $"{name} {instance.Name}", Durations.Attach, Kind, instance.Id);
    }

    private async Task PlugAsync(OperationRecord operation, bool isAttached, CancellationToken cancellationToken)
    {
        InstanceRecord? instance;
        lock (state.Gate)
            instance = state.Instances.Find(operation.Other!.Value);
        if (instance is not null && AddressOf(instance, operation.Target) is { } address)
            await machines.AttachAsync(instance.Id, address, isAttached, cancellationToken);
    }

    private void Attach(OperationRecord operation, bool isAttached) =>
        state.ChangeInstance(operation, i => i with { PrivateNetworks = operation.With(i.PrivateNetworks, isAttached) });
}
