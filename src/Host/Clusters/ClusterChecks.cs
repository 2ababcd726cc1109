using Masterplan.Host.Clusters.Operations;

namespace Masterplan.Host.Clusters;

/// <summary>These checks precede the start of every operation, so that bad input changes nothing.</summary>
internal sealed class ClusterChecks(IServiceProvider services, RunInput input, CancellationToken cancellationToken)
{
    private readonly string _cluster = input.Cluster;

    private ClusterRegistry Registry => services.GetRequiredService<ClusterRegistry>();

    private SpecRequest Request => BootstrapOperation.RequestOf(input);

    /// <summary>In another cloud than its own, a cluster would be built a second time.</summary>
    public async Task SameCloudAsync()
    {
        var held = (await services.GetRequiredService<ResourceLedger>().ListAsync(_cluster, cancellationToken))
            .Select(entry => entry.Address).FirstOrDefault(address => address is not null);
        var cloud = services.GetRequiredService<CloudEndpoint>();
        var isRehearsal = cloud.IsRehearsal || cloud.Address is { IsLoopback: true };
        if (held is null || isRehearsal == CloudChoice.IsRehearsalAddress(held))
            return;
        throw new ConfigurationException($"Cluster '{_cluster}'", "", isRehearsal
            ? "It lives on Exoscale, and this is a rehearsal. Set EXOSCALE_API_KEY and EXOSCALE_API_SECRET, and leave out `--cloud "
                + "rehearsal`."
            : "It lives in a rehearsal, and Exoscale's credentials are set. Add `--cloud rehearsal`.");
    }

    /// <summary>New keys would lock out the nodes, and make the cluster's Secrets unreadable.</summary>
    public async Task SecretsAsync()
    {
        if ((await Registry.NodesAsync(_cluster, cancellationToken)).Any(node => node.ConfiguredAt is not null)
            && services.GetRequiredService<ClusterSecrets>().Missing(_cluster) is { Count: > 0 } missing)
            throw new SecretException($"Cluster '{_cluster}' was built with secrets that are missing now: {string.Join(", ", missing)}. "
                + "Nothing was changed. Restore Masterplan's database from a backup.");
    }

    /// <summary>Refuses changes of the fields that only an admin may change.</summary>
    public async Task GuardedAsync()
    {
        if (Request.Yaml.Length == 0)
            return;
        var known = await Registry.FindAsync(_cluster, cancellationToken);
        var before = known?.ReadSpec().LastKnown ?? new();
        var after = SpecRevision.Revise(known, _cluster, Request).Spec;
        var faults = SpecChanges.ForAdmins(before, after)
            .Select(path => new ConfigurationFault(path, "Only an admin may change this.")).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{_cluster}'", faults);
    }
}
