using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>Assumption: names are unique, and a group that other groups' rules name cannot be deleted.</summary>
internal sealed class SecurityGroupResource(CloudState state, OperationQueue queue) : IResource
{
    internal const string Kind = "security-group";
    internal const string Default = "default";

    public IEnumerable<Route> Routes =>
    [
        new("GET security-group", _ => Json.Of(("security-groups", Json.Array(state.SecurityGroups.All.Select(Shape))))),
        new("GET security-group/*", call => Shape(Find(call))),
        new("POST security-group", Create),
        new("DELETE security-group/*", Delete),
        new("PUT security-group/*:attach", call => Move(call, "attach-instance-to-security-group")),
        new("PUT security-group/*:detach", call => Move(call, "detach-instance-from-security-group")),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-security-group", Undo: o => state.SecurityGroups.Remove(o.Target)),
        new("delete-security-group", o => state.SecurityGroups.Remove(o.Target)),
        new("attach-instance-to-security-group", o => Attach(o, true)),
        new("detach-instance-from-security-group", o => Attach(o, false)),
    ];

    private SecurityGroupRecord Find(Call call) => state.SecurityGroups.Find(call.Id) ?? throw Refusal.NotFound("Security group");

    private JsonObject Shape(SecurityGroupRecord group) => Json.Of(
        ("id", group.Id),
        ("name", group.Name),
        ("description", group.Description),
        ("visibility", "private"),
        ("rules", Json.ArrayOrNothing(group.Rules.Select(r => SecurityGroupRuleResource.Shape(r, state)))));

    private JsonObject Create(Call call)
    {
        var name = call.Body.RequiredText("name");
        if (state.SecurityGroups.All.Any(g => g.Name == name))
            throw Refusal.Conflict($"Security group '{name}' already exists");
        var group = new SecurityGroupRecord(Surroundings.Current.NewId(), name, call.Body.Text("description"));
        state.SecurityGroups.Put(group.Id, group);
        return queue.Start("create-security-group", group.Id, name, Durations.Group, Kind);
    }

    private JsonObject Delete(Call call)
    {
        var group = Find(call);
        if (state.Instances.All.Any(i => i.SecurityGroups.Contains(group.Id)))
            throw Refusal.Conflict("Cannot delete group when it's in use by virtual machines");
        if (state.SecurityGroups.All.Any(g => g.Id != group.Id && g.Rules.Any(r => r.GroupId == group.Id)))
            throw Refusal.Conflict("Cannot delete group when it's in use by rules of other groups");
        return queue.Start("delete-security-group", group.Id, group.Name, Durations.Group, Kind);
    }

    private JsonObject Move(Call call, string command)
    {
        var group = Find(call);
        var instance = state.InstanceOf(call);
        return queue.Start(command, group.Id, $"{group.Name} {instance.Name}", Durations.Attach, Kind, instance.Id);
    }

    private void Attach(OperationRecord operation, bool isAttached)
    {
        if (state.SecurityGroups.Find(operation.Target) is null)
            throw Refusal.NotFound("Security group");
        state.ChangeInstance(operation, i => i with { SecurityGroups = operation.With(i.SecurityGroups, isAttached) });
    }
}

/// <summary>Operations on rules refer to their group. Assumption: adding an existing rule adds a duplicate.</summary>
internal sealed class SecurityGroupRuleResource(CloudState state, OperationQueue queue) : IResource
{
    public IEnumerable<Route> Routes =>
    [
        new("POST security-group/*/rules", Add),
        new("DELETE security-group/*/rules/*", Delete),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("add-rule-to-security-group", Undo: Remove),
        new("delete-rule-from-security-group", Remove),
    ];

    internal static JsonObject Shape(RuleRecord rule, CloudState state)
    {
        var shape = Reply.Of(rule with { GroupId = null });
        if (rule.GroupId is { } id)
            shape["security-group"] = Json.Of(("id", id), ("name", state.SecurityGroups.Find(id)?.Name));
        return shape;
    }

    private SecurityGroupRecord Find(Call call) => state.SecurityGroups.Find(call.Id) ?? throw Refusal.NotFound("Security group");

    private JsonObject Add(Call call)
    {
        var group = Find(call);
        var rule = Read(call.Body);
        state.SecurityGroups.Put(group.Id, group with { Rules = [.. group.Rules, rule] });
        return queue.Start("add-rule-to-security-group", group.Id, Subject(group, rule), Durations.Rule,
            SecurityGroupResource.Kind, rule.Id);
    }

    private JsonObject Delete(Call call)
    {
        var group = Find(call);
        var id = call.IdAt(1);
        var rule = group.Rules.FirstOrDefault(r => r.Id == id) ?? throw Refusal.NotFound("Security group rule");
        return queue.Start("delete-rule-from-security-group", group.Id, Subject(group, rule), Durations.Rule,
            SecurityGroupResource.Kind, id);
    }

    private void Remove(OperationRecord operation)
    {
        if (state.SecurityGroups.Find(operation.Target) is { } group)
            state.SecurityGroups.Put(group.Id, group with { Rules = [.. group.Rules.Where(r => r.Id != operation.Other)] });
    }

    private RuleRecord Read(Body body)
    {
        var direction = body.OneOf("flow-direction", "ingress", "egress") ?? throw Refusal.Bad("'flow-direction' is required");
        var protocol = body.OneOf("protocol", "tcp", "udp", "icmp", "icmpv6", "esp", "gre", "ah", "ipip")
            ?? throw Refusal.Bad("'protocol' is required");
        var icmp = body.Nested("icmp");
        var rule = new RuleRecord(Surroundings.Current.NewId(), direction, protocol)
        {
            Description = body.Text("description"),
            StartPort = body.Number("start-port", 1, 65535),
            EndPort = body.Number("end-port", 1, 65535),
            Network = body.Text("network"),
            GroupId = body.Nested("security-group")?.Id,
            Icmp = protocol.StartsWith("icmp", StringComparison.Ordinal)
                ? new(icmp?.Number("type", -1, 254) ?? -1, icmp?.Number("code", -1, 254) ?? -1) : null,
        };
        Check(rule);
        return rule;
    }

    private void Check(RuleRecord rule)
    {
        var hasPorts = rule.Protocol is "tcp" or "udp";
        if (hasPorts != rule.StartPort.HasValue || hasPorts != rule.EndPort.HasValue || rule.StartPort > rule.EndPort)
            throw Refusal.Bad("'start-port' and 'end-port' are a range, for tcp and udp only");
        if (rule.Network is null == rule.GroupId is null)
            throw Refusal.Bad("exactly one of 'network' and 'security-group' is required");
        if (rule.Network is not null && !IPNetwork.TryParse(rule.Network, out _))
            throw Refusal.Bad("'network' is not a CIDR");
        if (rule.GroupId is { } id && state.SecurityGroups.Find(id) is null)
            throw Refusal.NotFound("Security group");
    }

    private string Subject(SecurityGroupRecord group, RuleRecord rule)
    {
        var peer = rule.Network ?? state.SecurityGroups.Find(rule.GroupId ?? default)?.Name;
        return $"{group.Name} {rule.FlowDirection} {rule.Protocol} {rule.StartPort}-{rule.EndPort} {peer}";
    }
}

internal sealed class SecurityPolicy(CloudState state, IEnumerable<IFirewall> firewalls)
{
    internal void Apply()
    {
        Dictionary<Guid, MachineTraffic> machines;
        lock (state.Gate)
            machines = state.Instances.All.ToDictionary(instance => instance.Id, TrafficOf);
        foreach (var firewall in firewalls)
            firewall.Apply(machines);
    }

    private MachineTraffic TrafficOf(InstanceRecord instance)
    {
        var held = state.ElasticIps.All.Where(ip => ip.HealthCheck is not null && instance.ElasticIps.Contains(ip.Id));
        return new([.. Allowed(instance)], [.. held.Select(ip => ip.Address)]);
    }

    internal IReadOnlyList<string> SshNetworksOf(Guid instance)
    {
        lock (state.Gate)
        {
            var groups = (state.Instances.Find(instance)?.SecurityGroups ?? []).Select(state.SecurityGroups.Find);
            return [.. groups.SelectMany(group => group?.Rules ?? [])
                .Where(rule => rule is { FlowDirection: "ingress", Protocol: "tcp", StartPort: <= 22, EndPort: >= 22 })
                .Select(rule => rule.Network).OfType<string>()];
        }
    }

    internal bool Admits(Guid from, Guid to, string protocol, int port)
    {
        lock (state.Gate)
        {
            if (state.Instances.Find(from) is not { } source || state.Instances.Find(to) is not { } target)
                return false;

            return target.SecurityGroups.SelectMany(id => state.SecurityGroups.Find(id)?.Rules ?? [])
                .Where(rule => rule.FlowDirection == "ingress" && rule.Protocol == protocol)
                .Any(rule => rule.StartPort <= port && port <= rule.EndPort && source.SecurityGroups.Contains(rule.GroupId ?? default));
        }
    }

    private IEnumerable<AllowedTraffic> Allowed(InstanceRecord instance) =>
        from id in instance.SecurityGroups
        let @group = state.SecurityGroups.Find(id)
        where @group is not null
        from rule in @group.Rules
        where rule.FlowDirection == "ingress"
        select new AllowedTraffic(rule.Protocol, rule.StartPort, rule.EndPort,
            rule.Network is { } network ? [network] : [.. Members(rule.GroupId)]);

    private IEnumerable<string> Members(Guid? group) =>
        state.Instances.All.Where(other => other.SecurityGroups.Contains(group ?? default)).Select(other => $"{other.Address}/32");
}
