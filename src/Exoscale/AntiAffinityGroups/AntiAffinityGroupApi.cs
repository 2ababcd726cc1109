using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.AntiAffinityGroups;

internal sealed record AntiAffinityGroup
{
    public Guid Id { get; init; }

    public string Name { get; init; } = "";

    public string? Description { get; init; }

    public IReadOnlyList<ResourceRef> Instances { get; init; } = [];
}

/// <summary>The members of an anti-affinity group run on different hypervisors. Membership is fixed when an instance is created.</summary>
internal sealed class AntiAffinityGroupApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<AntiAffinityGroup>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Answer>("anti-affinity-group", cancellationToken)).AntiAffinityGroups;

    public Task<AntiAffinityGroup> GetAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.GetAsync<AntiAffinityGroup>($"anti-affinity-group/{id}", cancellationToken);

    public Task<Operation> CreateAsync(string name, string? description = null, CancellationToken cancellationToken = default) =>
        requests.PostAsync("anti-affinity-group", new { Name = name, Description = description }, cancellationToken);

    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync($"anti-affinity-group/{id}", cancellationToken);

    private sealed record Answer(IReadOnlyList<AntiAffinityGroup> AntiAffinityGroups);
}
