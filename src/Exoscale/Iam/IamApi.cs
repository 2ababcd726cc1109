using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.Iam;

internal sealed class IamApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<IamRole>> ListRolesAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Roles>("iam-role", cancellationToken)).IamRoles ?? [];

    public Task<IamRole?> FindRoleAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.FindAsync<IamRole>($"iam-role/{id}", cancellationToken);

    public Task<Operation> CreateRoleAsync(NewIamRole role, CancellationToken cancellationToken = default) =>
        requests.PostAsync("iam-role", role, cancellationToken);

    public Task<Operation> UpdatePolicyAsync(Guid roleId, IamPolicy policy, CancellationToken cancellationToken = default) =>
        requests.PutAsync($"iam-role/{roleId}:policy", policy, cancellationToken);

    public Task<Operation> DeleteRoleAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync($"iam-role/{id}", cancellationToken);

    public async Task<IReadOnlyList<ApiKey>> ListKeysAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Keys>("api-key", cancellationToken)).ApiKeys ?? [];

    public Task<ApiKey> GetKeyAsync(string key, CancellationToken cancellationToken = default) =>
        requests.GetAsync<ApiKey>($"api-key/{Uri.EscapeDataString(key)}", cancellationToken);

    /// <summary>A call needs the consent of this policy, and of its role's.</summary>
    public Task<IamPolicy> GetOrganizationPolicyAsync(CancellationToken cancellationToken = default) =>
        requests.GetAsync<IamPolicy>("iam-organization-policy", cancellationToken);

    /// <summary>Only this response contains the key's secret.</summary>
    public Task<NewApiKey> CreateKeyAsync(string name, Guid roleId, CancellationToken cancellationToken = default) =>
        requests.PostAsync<NewApiKey>("api-key", new { Name = name, RoleId = roleId }, cancellationToken);

    public Task<Operation> DeleteKeyAsync(string key, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync($"api-key/{Uri.EscapeDataString(key)}", cancellationToken);

    // The API may omit an empty list.
    private sealed record Roles(IReadOnlyList<IamRole>? IamRoles);

    private sealed record Keys(IReadOnlyList<ApiKey>? ApiKeys);
}

internal sealed record IamRole
{
    public Guid Id { get; init; }

    public string Name { get; init; } = "";

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>The API may omit it.</summary>
    public IamPolicy? Policy { get; init; }
}

/// <summary>The name has at most 191 characters, the description 255.</summary>
internal sealed record NewIamRole(string Name, string Description, IamPolicy Policy, IReadOnlyDictionary<string, string> Labels);

/// <summary>Both strategies are <c>allow</c> or <c>deny</c>. Services are classes such as <c>compute</c>.</summary>
internal sealed record IamPolicy(string DefaultServiceStrategy, IReadOnlyDictionary<string, IamServicePolicy> Services);

/// <summary>The type is <c>allow</c>, <c>deny</c> or <c>rules</c>. The first rule whose expression is true decides; without one, the call
/// is refused.</summary>
internal sealed record IamServicePolicy(string Type, IReadOnlyList<IamRule> Rules);

/// <summary>The action is <c>allow</c> or <c>deny</c>, the expression is in CEL.</summary>
internal sealed record IamRule(string Action, string Expression);

internal sealed record ApiKey(string Key, string Name, Guid RoleId);

internal sealed record NewApiKey(string Key, string Secret)
{
    public override string ToString() => $"the API key '{Key}'";
}
