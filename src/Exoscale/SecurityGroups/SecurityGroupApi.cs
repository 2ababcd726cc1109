using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.SecurityGroups;

internal sealed class SecurityGroupApi(ExoscaleRequests requests) : ISecurityGroupApi
{
    public async Task<IReadOnlyList<SecurityGroup>> ListAsync(CancellationToken cancellationToken) =>
        (await requests.GetAsync<Answer>("security-group", cancellationToken)).SecurityGroups;

    public Task<SecurityGroup> GetAsync(Guid id, CancellationToken cancellationToken) =>
        requests.GetAsync<SecurityGroup>(Path(id), cancellationToken);

    public Task<Operation> CreateAsync(string name, string? description, CancellationToken cancellationToken) =>
        requests.PostAsync("security-group", new { Name = name, Description = description }, cancellationToken);

    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken) => requests.DeleteAsync(Path(id), cancellationToken);

    public Task<Operation> AddRuleAsync(Guid groupId, NewSecurityGroupRule rule, CancellationToken cancellationToken) =>
        requests.PostAsync($"{Path(groupId)}/rules", rule, cancellationToken);

    public Task<Operation> DeleteRuleAsync(Guid groupId, Guid ruleId, CancellationToken cancellationToken) =>
        requests.DeleteAsync($"{Path(groupId)}/rules/{ruleId}", cancellationToken);

    public Task<Operation> AttachAsync(Guid groupId, Guid instanceId, CancellationToken cancellationToken) =>
        requests.PutAsync($"{Path(groupId)}:attach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    private static string Path(Guid id) => $"security-group/{id}";

    private sealed record Answer(IReadOnlyList<SecurityGroup> SecurityGroups);
}

internal enum FlowDirection
{
    Unknown,
    Ingress,
    Egress,
}

/// <summary>A group denies ingress except for its rules. It allows all egress until it has an egress rule.</summary>
internal interface ISecurityGroupApi
{
    Task<IReadOnlyList<SecurityGroup>> ListAsync(CancellationToken cancellationToken = default);

    Task<SecurityGroup> GetAsync(Guid id, CancellationToken cancellationToken = default);

    Task<Operation> CreateAsync(string name, string? description = null, CancellationToken cancellationToken = default);

    /// <summary>Fails with a conflict while the group has instances.</summary>
    Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>The operation's reference is the group, so find the new rule by its fields.</summary>
    Task<Operation> AddRuleAsync(Guid groupId, NewSecurityGroupRule rule, CancellationToken cancellationToken = default);

    Task<Operation> DeleteRuleAsync(Guid groupId, Guid ruleId, CancellationToken cancellationToken = default);

    Task<Operation> AttachAsync(Guid groupId, Guid instanceId, CancellationToken cancellationToken = default);
}

/// <summary>Set exactly one of <see cref="Network"/> and <see cref="SecurityGroup"/>.</summary>
internal sealed record NewSecurityGroupRule
{
    public FlowDirection FlowDirection { get; init; } = FlowDirection.Ingress;

    public required RuleProtocol Protocol { get; init; }

    /// <summary>At most 255 characters.</summary>
    public string? Description { get; init; }

    /// <summary>1 to 65535; only for tcp and udp.</summary>
    public int? StartPort { get; init; }

    /// <summary>From <see cref="StartPort"/> to 65535; only for tcp and udp.</summary>
    public int? EndPort { get; init; }

    public string? Network { get; init; }

    public SecurityGroupResource? SecurityGroup { get; init; }

    public IcmpDetails? Icmp { get; init; }
}

internal enum RuleProtocol
{
    Unknown,
    Tcp,
    Udp,
    Icmp,
    Icmpv6,
    Esp,
    Gre,
    Ah,
    Ipip,
    All,
}

internal sealed record SecurityGroup
{
    public Guid Id { get; init; }

    public string Name { get; init; } = "";

    public string? Description { get; init; }

    public IReadOnlyList<SecurityGroupRule> Rules { get; init; } = [];
}

/// <summary>Refer to your own groups by id, to public ones by name and visibility.</summary>
internal sealed record SecurityGroupResource(Guid? Id = null, string? Name = null, Visibility? Visibility = null);

/// <summary>Rules cannot be changed, only deleted and added.</summary>
internal sealed record SecurityGroupRule(
    Guid Id = default, string? Description = null, FlowDirection FlowDirection = default, RuleProtocol Protocol = default,
    int? StartPort = null, int? EndPort = null, string? Network = null, SecurityGroupResource? SecurityGroup = null,
    IcmpDetails? Icmp = null);

/// <summary>-1 means any.</summary>
internal sealed record IcmpDetails(int? Type, int? Code);
