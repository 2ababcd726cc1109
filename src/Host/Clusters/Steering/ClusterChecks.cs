using Masterplan.Activities.Composition;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Host.Clusters.Bootstrap;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Clusters.Steering;

/// <summary>These checks precede the start of every operation, so that bad input changes nothing.</summary>
internal sealed class ClusterChecks(IServiceProvider services, RunInput input, CancellationToken cancellationToken)
{
    private readonly string _cluster = input.Cluster;

    private ClusterRegistry Registry => services.GetRequiredService<ClusterRegistry>();

    private SpecRequest Request => BootstrapOperation.RequestOf(input) with { FollowsOtherRuns = true };

    /// <summary>In another cloud than its own, a cluster would be built a second time.</summary>
    public async Task SameCloudAsync()
    {
        var entries = await services.GetRequiredService<ResourceLedger>().ListAsync(_cluster, cancellationToken);
        var held = entries.Select(entry => entry.Address).FirstOrDefault(address => address is not null);
        var cloud = services.GetRequiredService<CloudEndpoint>();
        var isRehearsal = cloud.IsRehearsal || cloud.Address is { IsLoopback: true };
        if (held is null || isRehearsal == CloudChoice.IsRehearsalAddress(held))
            return;

        const string onExoscale = "It lives on Exoscale, and this is a rehearsal. "
            + "Set EXOSCALE_API_KEY and EXOSCALE_API_SECRET, and leave out `--cloud rehearsal`.";
        const string inRehearsal = "It lives in a rehearsal, and Exoscale's credentials are set. "
            + "Add `--cloud rehearsal`.";
        throw new ConfigurationException($"Cluster '{_cluster}'", "", isRehearsal ? onExoscale : inRehearsal);
    }

    /// <summary>New keys would lock out the nodes, and make the cluster's Secrets unreadable.</summary>
    public async Task SecretsAsync()
    {
        var nodes = await Registry.NodesAsync(_cluster, cancellationToken);
        if (!nodes.Any(node => node.ConfiguredAt is not null))
            return;
        if (services.GetRequiredService<ClusterSecrets>().Missing(_cluster) is not { Count: > 0 } missing)
            return;

        var names = string.Join(", ", missing);
        throw new SecretException($"Cluster '{_cluster}' was built with secrets that are missing now: {names}. "
            + "Nothing was changed. Restore Masterplan's database from a backup.");
    }

    /// <summary>
    /// A look at manifests and charts downloads their files, and tries their objects as the cluster's admin.
    /// So others' changes of them are refused before any other check, also in a plan.
    /// </summary>
    public async Task GuardedEarlyAsync()
    {
        try
        {
            var paths = await ForAdminsAsync();
            if (!paths.Any(path => path is "manifests" or "charts"))
                return;
        }
        catch (ConfigurationException)
        {
            // The next check reports the spec's faults, together with those of the request.
            return;
        }

        await GuardedAsync();
    }

    /// <summary>Refuses changes of the fields that only an admin may change.</summary>
    public async Task GuardedAsync()
    {
        var paths = await ForAdminsAsync();
        var faults = paths.Select(path => new ConfigurationFault(path, "Only an admin may change this.")).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{_cluster}'", faults);
    }

    private async Task<IReadOnlyList<string>> ForAdminsAsync()
    {
        if (Request.Yaml.Length == 0)
            return [];

        var known = await Registry.FindAsync(_cluster, cancellationToken);
        var stored = known?.ReadSpec();
        // A cluster with an unreadable spec keeps the defaults of its own release.
        var current = stored?.LastKnown ?? stored?.Replace("").Spec ?? new();
        var next = SpecRevision.Revise(known, _cluster, Request);
        return SpecChanges.ForAdmins(current, next.Spec);
    }
}
