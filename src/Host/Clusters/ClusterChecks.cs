using Masterplan.Activities.Lifecycle.Planning;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Ignition;

namespace Masterplan.Host.Clusters;

/// <summary>These checks precede the start of a run, so that bad input changes nothing.</summary>
internal sealed class ClusterChecks(IServiceProvider services, RunInput input, CancellationToken cancellationToken)
{
    private readonly string _cluster = input.Text(ClusterWorkflows.Cluster);

    private ClusterRegistry Registry => services.GetRequiredService<ClusterRegistry>();

    public SpecRequest Request => new(input.Text(ClusterWorkflows.Spec)) { AdoptsDefaults = input.Flag(ClusterWorkflows.AdoptDefaults) };

    public async Task<ClusterPlan> BootstrapAsync()
    {
        var plan = await BootstrapAsync(Request);
        await services.GetRequiredService<BootstrapPlanner>().CheckAsync(plan, input.Flag(ClusterWorkflows.StartEmpty), cancellationToken);
        return plan;
    }

    private async Task<ClusterPlan> BootstrapAsync(SpecRequest request)
    {
        var known = await Registry.FindAsync(_cluster, cancellationToken);
        var spec = SpecRevision.Revise(known, _cluster, request).Spec;
        var plan = new ClusterPlan(spec) { CreatedAt = known?.CreatedAt };
        IgnitionConfig.CheckSize(plan);
        await services.GetRequiredService<PlanChecks>().CheckAsync(plan, cancellationToken);
        if (known is null)
            await PublishedAsync(plan.Spec, plan.Spec.Kubernetes.Version, $"The spec of cluster '{_cluster}'", "kubernetes.version");
        return plan;
    }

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

    /// <summary>These members make their author root on every node, let others in, or send backups elsewhere.</summary>
    public async Task GuardedAsync()
    {
        if (Request.Yaml.Length == 0)
            return;
        var known = await Registry.FindAsync(_cluster, cancellationToken);
        var before = known?.ReadSpec().LastKnown ?? new();
        var after = SpecRevision.Revise(known, _cluster, Request).Spec;
        var faults = new (string Path, object Before, object After)[]
        {
            ("access", before.Access, after.Access),
            ("artifacts", before.Artifacts, after.Artifacts),
            ("backup.bucket", before.Backup.Bucket, after.Backup.Bucket),
            ("backup.endpoint", before.Backup.Endpoint, after.Backup.Endpoint),
            ("kubernetes.serviceAccountIssuers", before.Kubernetes.ServiceAccountIssuers, after.Kubernetes.ServiceAccountIssuers),
            ("operatingSystem.imageUrl", before.OperatingSystem.ImageUrl, after.OperatingSystem.ImageUrl),
            ("operatingSystem.imageMd5", before.OperatingSystem.ImageMd5, after.OperatingSystem.ImageMd5),
        }.Where(member => JsonSerializer.Serialize(member.Before) != JsonSerializer.Serialize(member.After))
            .Select(member => new ConfigurationFault(member.Path, "Only an admin may change this.")).ToList();
        faults.AddRange(ForeignImages(before, after).Select(path => new ConfigurationFault(path, "Only an admin may change this.")));
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{_cluster}'", faults);
    }

    /// <summary>Operators may keep an image, or take that of this release.</summary>
    private static IEnumerable<string> ForeignImages(ClusterSpec before, ClusterSpec after) =>
        from field in typeof(ImagesSpec).GetProperties()
        let image = field.GetValue(after.Images)
        where !Equals(image, field.GetValue(before.Images)) && !Equals(image, field.GetValue(new ImagesSpec()))
        select $"images.{JsonNamingPolicy.CamelCase.ConvertName(field.Name)}";

    public async Task WorkerAddAsync()
    {
        var workers = input.Number(ClusterWorkflows.Workers) ?? 0;
        if (workers < 1)
            throw new ConfigurationException($"The workers of cluster '{_cluster}'", "workers",
                $"There cannot be {workers}. Enter the total number, 1 or more.");
        await KnownAsync();
        await BootstrapAsync(new("") { Workers = workers, Pool = input.Text(ClusterWorkflows.Pool) });
    }

    public async Task WorkerRemoveAsync()
    {
        // The run writes the new number into the text after the workers are gone.
        (await KnownAsync()).ReadSpec().EditableYaml();
        var plan = await PlanAsync();
        var leaving = WorkerRemoval.Surplus(plan, input.Number(ClusterWorkflows.Workers), input.Text(ClusterWorkflows.Pool),
            input.Text(ClusterWorkflows.Nodes));
        // Workers that were never configured run no add-on, and an autoscaler must be able to give them up.
        var known = await Registry.NodesAsync(_cluster, cancellationToken);
        if (SpecRevision.RepelsAddOns(plan, leaving) && !SpecRevision.RepelsAddOns(plan, [])
            && known.Any(node => node.ConfiguredAt is not null && leaving.Contains(node.Name)))
            throw new ConfigurationException($"The workers of cluster '{_cluster}'", "workers", "Every remaining worker has a NoSchedule "
                + "or NoExecute taint, so the add-ons would stop. Keep a worker without such taints, or switch the add-ons off.");
    }

    public async Task UpgradeAsync()
    {
        var row = await KnownAsync();
        var version = input.Text(ClusterWorkflows.Version);
        var subject = $"The upgrade of cluster '{_cluster}' to {version}";
        var current = KubernetesVersion.Parse(row.Version);
        if (UpgradeRules.Check(current, version, new Dictionary<string, KubernetesVersion>()).ToList() is { Count: > 0 } faults)
            throw new ConfigurationException(subject, faults);
        await PublishedAsync(row.ReadSpec().Spec, version, subject, "version");
    }

    private async Task PublishedAsync(ClusterSpec spec, string version, string subject, string path)
    {
        var url = NodeArtifacts.KubeletUrl(KubernetesVersion.Parse(version));
        if (!spec.Artifacts.Checksums.ContainsKey(url)
            && !await services.GetRequiredService<IArtifactSource>().IsPublishedAsync(url, cancellationToken))
            throw new ConfigurationException(subject, path,
                $"Kubernetes {version} does not exist: '{url}' was not found. See https://kubernetes.io/releases for published versions.");
    }

    public async Task MaintenanceAsync()
    {
        var windows = (await PlanAsync()).Spec.Maintenance;
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        if (!input.Flag(ClusterWorkflows.IgnoreWindows)
            && Enum.GetValues<NodeRole>().All(role => MaintenanceWindow.Open(windows, role, now) is null))
            throw new ConfigurationException($"The maintenance of cluster '{_cluster}'", "maintenance",
                $"No window is open: masters' next opens at {MaintenanceWindow.Next(windows, NodeRole.Master, now).Opens:u}, workers' "
                    + $"at {MaintenanceWindow.Next(windows, NodeRole.Worker, now).Opens:u}. `--now` reboots outside of them.");
    }

    public async Task MasterReplaceAsync()
    {
        var (node, masters) = (input.Text(ClusterWorkflows.Node), (await PlanAsync()).Masters);
        var fault = masters.All(master => master.Name != node)
            ? $"'{node}' is no master of it; they are {string.Join(", ", masters.Select(master => master.Name))}."
            : masters.Count == 1 ? $"'{node}' is the only master: etcd's data would go with it, and no other member has it."
            : null;
        if (fault is not null)
            throw new ConfigurationException($"The replacement of a master of cluster '{_cluster}'", "node", fault);
    }

    public async Task RestoreAsync()
    {
        await KnownAsync();
        await services.GetRequiredService<EtcdBackups>().FindAsync(_cluster, input.Text(ClusterWorkflows.Backup), cancellationToken);
    }

    /// <summary>A run for a cluster without a usable spec would suspend, and block the bootstrap that repairs it.</summary>
    public async Task<ClusterRow> KnownAsync()
    {
        var row = await Registry.FindAsync(_cluster, cancellationToken) ?? throw new ConfigurationException($"Cluster '{_cluster}'", "",
            "No such cluster is known in this data folder. `masterplan status` lists those that are.");
        _ = row.ReadSpec().Spec;
        return row;
    }

    private async Task<ClusterPlan> PlanAsync()
    {
        await KnownAsync();
        return await Registry.PlanAsync(_cluster, cancellationToken);
    }
}
