using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Steering;

/// <summary>These checks precede the start of every operation, so that bad input changes nothing.</summary>
internal sealed class ClusterChecks(
    HostSetup host,
    ClusterRegistry registry,
    ResourceLedger ledger,
    ClusterSecrets secrets,
    RuntimeOptions options)
{
    /// <summary>Refuses a cluster that this host cannot work on.</summary>
    public async Task UsableAsync(string cluster, CancellationToken cancellationToken)
    {
        await SameCloudAsync(cluster, cancellationToken);
        await SecretsAsync(cluster, cancellationToken);
    }

    /// <summary>In another cloud than its own, a cluster would be built a second time.</summary>
    public async Task SameCloudAsync(string cluster, CancellationToken cancellationToken)
    {
        var entries = await ledger.ListAsync(cluster, cancellationToken);
        var held = entries.Select(entry => entry.Address).FirstOrDefault(address => address is not null);
        var cloud = await host.Cloud!.Endpoint;
        var isRehearsal = cloud.IsRehearsal || cloud.Address is { IsLoopback: true };
        if (held is null || isRehearsal == CloudChoice.IsRehearsalAddress(held))
            return;

        const string onExoscale = "It lives on Exoscale, and this is a rehearsal. "
            + "Set EXOSCALE_API_KEY and EXOSCALE_API_SECRET, and leave out `--cloud rehearsal`.";
        const string inRehearsal = "It lives in a rehearsal, and Exoscale's credentials are set. "
            + "Add `--cloud rehearsal`.";
        throw new ConfigurationException($"Cluster '{cluster}'", "", isRehearsal ? onExoscale : inRehearsal);
    }

    /// <summary>New keys would lock out the nodes, and make the cluster's Secrets unreadable.</summary>
    public async Task SecretsAsync(string cluster, CancellationToken cancellationToken)
    {
        var nodes = await registry.NodesAsync(cluster, cancellationToken);
        if (!nodes.Any(node => node.ConfiguredAt is not null))
            return;
        if (secrets.Missing(cluster) is not { Count: > 0 } missing)
            return;

        var names = string.Join(", ", missing);
        throw new SecretException(
            $"Cluster '{cluster}' was built with secrets that are missing now: {names}. "
                + "Nothing was changed. Restore Masterplan's database from a backup.");
    }

    /// <summary>
    /// A look at a spec downloads its manifests and charts, tries their objects as the cluster's admin, and logs in to its bastion.
    /// So changes of these are refused before any other check, also in a plan.
    /// </summary>
    public async Task GuardedEarlyAsync(RunInput input, CancellationToken cancellationToken)
    {
        List<ConfigurationFault> faults;
        try
        {
            faults = await ForAdminsAsync(input, cancellationToken);
        }
        catch (ConfigurationException)
        {
            // The next check reports the spec's faults, together with those of the request.
            return;
        }

        var paths = faults.Select(fault => fault.Path);
        if (paths.Any(path => ApplicationRules.Concerns(path) || path.StartsWith(BastionSpec.Path, StringComparison.Ordinal)))
            Refuse(input, faults);
    }

    /// <summary>Refuses changes of the fields that only an admin may change.</summary>
    public async Task GuardedAsync(RunInput input, CancellationToken cancellationToken) =>
        Refuse(input, await ForAdminsAsync(input, cancellationToken));

    private static void Refuse(RunInput input, List<ConfigurationFault> faults)
    {
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{input.Cluster}'", faults);
    }

    private async Task<List<ConfigurationFault>> ForAdminsAsync(RunInput input, CancellationToken cancellationToken)
    {
        var request = BootstrapOperation.RequestOf(input) with { FollowsOtherRuns = true };
        if (request.Yaml.Length == 0 || Caller.Current is { OnlyPlans: true })
            return [];

        var known = await registry.FindAsync(input.Cluster, cancellationToken);
        var stored = known?.ReadSpec();
        // A cluster with an unreadable spec keeps the defaults of its own release.
        var current = stored?.LastKnown ?? stored?.Replace("").Spec;
        var next = SpecRevision.Revise(known, input.Cluster, request).Spec;
        if (Caller.Current?.Administers(input.Cluster) == true)
            return new ClusterAdminRules(new(options.AllowPrivateAddresses)).Faults(current, next);

        var paths = SpecChanges.ForAdmins(current ?? new(), next);
        return [.. paths.Select(path => new ConfigurationFault(path, "Only an admin may change this."))];
    }
}
