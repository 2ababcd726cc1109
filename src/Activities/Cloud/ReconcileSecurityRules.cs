using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.SecurityGroups;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Adds the rules that a security group lacks and removes those that the plan does not have.",
    DisplayName = "Reconcile security rules")]
public sealed class ReconcileSecurityRules : CloudActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Role", Description = "The role of the nodes in the group.", UIHint = InputUIHints.DropDown,
        Options = new[] { "master", "worker" })]
    public Input<string> Role { get; set; } = default!;

    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        var planned = SecurityGroupLookup.Planned(scope.Plan, scope.Context.Get(Role));

        // Without its group, no master is left. The restore within a recovery creates both.
        var restores = (await scope.FootprintAsync()).Does(Duties.RestoreData);
        if (restores && await SecurityGroupLookup.FindAsync(scope, planned.Name) is null)
            return Progress.Done;

        return await AdvanceAsync(scope, planned);
    }

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, PlannedGroup planned)
    {
        var group = await SecurityGroupLookup.FindWithRulesAsync(scope, planned.Name)
            ?? throw new ConfigurationException($"Security group '{planned.Name}'", "", "It does not exist; create it before its rules.");
        var (missing, surplus) = SecurityRules.Compare(planned, [.. group.Rules.Where(rule => !SecurityRules.IsOfService(rule))]);

        // The rules that keep outgoing traffic open come first, and go last.
        foreach (var rules in missing.GroupBy(FirewallRules.OpenEgress.Contains).OrderByDescending(rules => rules.Key))
        {
            if (await SecurityGroupLookup.AddAsync(scope, group, [.. rules]) is { IsDone: false } adding)
                return adding;
        }

        var route = new RouteChange(scope, planned.Role);
        if (route.IsDue)
            await route.SwitchAsync();

        // A plan cannot see from which address a new route arrives.
        var demand = () => OwnAccess.DemandAsync(scope, planned, surplus);
        await (route.IsDue ? scope.WaitAsync(demand) : demand());

        // Clients depend on the elastic IP until it is released, and it depends on the open port.
        if (await scope.HoldsUnplannedApiAddressAsync())
            surplus = [.. surplus.Where(rule => rule.StartPort != scope.Plan.Spec.Kubernetes.ApiPort)];
        foreach (var rules in surplus.GroupBy(SecurityRules.OpensEgress, rule => (group, rule)).OrderBy(rules => rules.Key))
        {
            if (await SecurityGroupLookup.RemoveAsync(scope, [.. rules]) is { IsDone: false } removing)
                return removing;
        }

        await PendingChanges.CompleteAsync(scope, planned.Name);
        return Progress.Done;
    }
}

internal static class SecurityGroupLookup
{
    public static PlannedGroup Planned(ClusterPlan plan, string? role) =>
        plan.Groups.FirstOrDefault(group => ClusterPlan.Word(group.Role) == role)
        ?? throw new ConfigurationException("The security group's role", "role", $"'{role}' is neither 'master' nor 'worker'.");

    public static async Task<SecurityGroup?> FindAsync(ClusterScope scope, string name)
    {
        if (scope.IsAssumed(ResourceKinds.SecurityGroup, name))
            return new() { Name = name };
        var listed = await scope.Cloud.SecurityGroups.ListAsync(scope.CancellationToken);
        if (listed.FirstOrDefault(group => group.Name == name) is not { } found)
            return null;
        await Ownership.DemandAsync(scope, ResourceKinds.SecurityGroup, name, found.Id, scope.Owns(found));
        await scope.RecordAsync(ResourceKinds.SecurityGroup, name, found.Id.ToString());
        return found;
    }

    public static async Task<SecurityGroup?> FindWithRulesAsync(ClusterScope scope, string name)
    {
        var listed = await FindAsync(scope, name);
        return listed is null || listed.Id == Guid.Empty
            ? listed
            : await scope.Cloud.SecurityGroups.GetAsync(listed.Id, scope.CancellationToken);
    }

    public static async Task<Progress> AddAsync(ClusterScope scope, SecurityGroup group, IReadOnlyList<PlannedRule> rules)
    {
        var sources = new Dictionary<string, SecurityGroupResource>(StringComparer.Ordinal);
        foreach (var name in rules.Select(rule => rule.SourceGroup).OfType<string>().Distinct())
        {
            sources[name] = await FindAsync(scope, name) is { } found
                ? new() { Id = found.Id }
                : throw new ConfigurationException($"Security group '{name}'", "",
                    $"It does not exist, and a rule of '{group.Name}' names it; create both groups before their rules.");
        }

        return await CloudOrders.ChangeAllAsync(
            scope,
            rules,
            rule => scope.Cloud.SecurityGroups.AddRuleAsync(group.Id, New(rule), scope.CancellationToken),
            rule => Change.Of(Verbs.Open, Subjects.SecurityRule, rule.Description, detail: group.Name));

        NewSecurityGroupRule New(PlannedRule rule) => new()
        {
            FlowDirection = SecurityRules.Direction(rule),
            Protocol = SecurityRules.Protocol(rule),
            Description = rule.Description,
            StartPort = rule.StartPort,
            EndPort = rule.EndPort,
            Icmp = rule.Protocol == "icmp" ? new(Type: 8, Code: 0) : null,
            Network = rule.Network,
            SecurityGroup = rule.SourceGroup is { } source ? sources[source] : null,
        };
    }

    public static Task<Progress> RemoveAsync(
        ClusterScope scope, IReadOnlyList<(SecurityGroup Group, SecurityGroupRule Rule)> rules) => CloudOrders.ChangeAllAsync(
        scope,
        rules,
        found => scope.Cloud.SecurityGroups.DeleteRuleAsync(found.Group.Id, found.Rule.Id, scope.CancellationToken),
        found => Change.Of(
            Verbs.Remove, Subjects.SecurityRule, SecurityRules.NameOf(found.Rule), detail: found.Group.Name));
}

internal static class SecurityRules
{
    public const string OfServices = "Service ";

    public static bool IsOfService(SecurityGroupRule rule) => rule.Description?.StartsWith(OfServices, StringComparison.Ordinal) == true;

    /// <summary>A rule from the portal may have no description.</summary>
    internal static string NameOf(SecurityGroupRule rule) => rule.Description is { Length: > 0 } description
        ? description
        : $"{rule.Protocol} {rule.StartPort}-{rule.EndPort} from {rule.Network ?? rule.SecurityGroup?.Name}";

    public static (IReadOnlyList<PlannedRule> Missing, IReadOnlyList<SecurityGroupRule> Surplus) Compare(
        PlannedGroup planned, IReadOnlyList<SecurityGroupRule> actual)
    {
        var unmatched = actual.ToList();
        var missing = new List<PlannedRule>();
        foreach (var rule in planned.Rules)
        {
            if (unmatched.Find(candidate => IsSame(rule, candidate)) is { } match)
                unmatched.Remove(match);
            else
                missing.Add(rule);
        }

        return (missing, unmatched);
    }

    internal static bool OpensEgress(SecurityGroupRule rule) => FirewallRules.OpenEgress.Any(open => IsSame(open, rule));

    internal static FlowDirection Direction(PlannedRule rule) => rule.IsEgress ? FlowDirection.Egress : FlowDirection.Ingress;

    private static bool IsSame(PlannedRule planned, SecurityGroupRule actual) =>
        actual.FlowDirection == Direction(planned)
        && actual.Protocol == Protocol(planned)
        && actual.StartPort == planned.StartPort
        && actual.EndPort == planned.EndPort
        && actual.Network == planned.Network
        && actual.SecurityGroup?.Name == planned.SourceGroup;

    public static RuleProtocol Protocol(PlannedRule rule) => Enum.Parse<RuleProtocol>(rule.Protocol, ignoreCase: true);
}
