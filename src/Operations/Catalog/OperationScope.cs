using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Catalog;

/// <summary>One request for an operation: its input, and its cluster as it is now.</summary>
internal sealed class OperationScope(IServiceProvider services, RunInput input, CancellationToken cancellationToken)
{
    public IServiceProvider Services { get; } = services;

    public RunInput Input { get; } = input;

    public CancellationToken CancellationToken { get; } = cancellationToken;

    /// <summary>The run whose postcondition is checked. Empty before a start.</summary>
    public string Run { get; init; } = "";

    /// <summary>When that run began.</summary>
    public DateTimeOffset Began { get; init; }

    /// <summary>The caller's role, for admissions and plans.</summary>
    public bool IsAdmin { get; init; }

    /// <summary>For an admission. Null if no person asks, so that the run asks for approvals instead.</summary>
    public Answer? Answer { get; init; }

    public string Cluster => Input.Cluster;

    public ClusterRegistry Registry => Get<ClusterRegistry>();

    public T Get<T>() where T : notnull => Services.GetRequiredService<T>();

    public Task<ClusterRow?> FindAsync() => Registry.FindAsync(Cluster, CancellationToken);

    /// <summary>A run for a cluster without a usable spec would suspend, and block the bootstrap that repairs it.</summary>
    public async Task<ClusterRow> KnownAsync()
    {
        var row = await FindAsync() ?? throw await Registry.UnknownAsync(Cluster, CancellationToken);
        _ = row.ReadSpec().Spec;
        return row;
    }

    public async Task<ClusterPlan> PlanAsync()
    {
        await KnownAsync();
        return await Registry.PlanAsync(Cluster, CancellationToken);
    }

    /// <summary>For the looks at a cluster that steps take too.</summary>
    public async Task<ClusterScope> OfClusterAsync() => new(Services, Run, await PlanAsync(), CancellationToken);

    /// <summary>Null for a cluster that is unknown or has no usable spec.</summary>
    public async Task<ClusterPlan?> FindPlanAsync() =>
        (await FindAsync())?.ReadSpec() is { Problem: null } ? await Registry.PlanAsync(Cluster, CancellationToken) : null;

    /// <summary>Throws if this host's records of the cluster are behind.</summary>
    public async Task CheckRecordsAsync()
    {
        if (await FindPlanAsync() is not null)
            await (await OfClusterAsync()).CheckRecordsAsync();
    }

    public async Task CheckPublishedAsync(ClusterSpec spec, string version, string subject, string path)
    {
        var url = NodeArtifacts.KubeletUrl(KubernetesVersion.Parse(version));
        if (spec.Artifacts.Checksums.ContainsKey(url) || await Get<IArtifactSource>().IsPublishedAsync(url, CancellationToken))
            return;
        throw new ConfigurationException(subject, path,
            $"Kubernetes {version} does not exist: '{url}' was not found. See https://kubernetes.io/releases for published versions.");
    }
}
