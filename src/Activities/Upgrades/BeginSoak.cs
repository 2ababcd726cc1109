using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Records that the control plane is about to get a version, and to emulate the cluster's minor "
    + "version with it. Cancels the run of an earlier soak.", DisplayName = "Begin soak")]
public sealed class BeginSoak : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to soak, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    [Required]
    [Input(DisplayName = "Soak", Description = "How long it will soak, as 2d or 1h30m.")]
    public Input<string> Duration { get; set; } = default!;

    [Input(DisplayName = "Health", Description = "The output Health of an earlier 'Check health'.")]
    public Input<string> Health { get; set; } = new("");

    [Output(DisplayName = "Baseline", Description = "That health, or if the cluster soaks already, the one before the soak began.")]
    public Output<string> Baseline { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var cluster = (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!;
        var (version, earlier) = (scope.Context.Get(TargetVersion) ?? "", scope.FindUpgrade());
        var current = KubernetesVersion.Parse(cluster.Version);
        var ofVersion = UpgradeRules.Check(current, version, kubelets: new Dictionary<string, KubernetesVersion>());
        var faults = ofVersion.Concat(SoakRules.Check(cluster, earlier, version, scope.Context.Get(Duration) ?? "")).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException($"The soak of cluster '{scope.Cluster}'", faults);
        await UpgradeJournal.CancelSoakAsync(scope);
        var record = new UpgradeRecord(UpgradePhase.Soaking, cluster.Version, version, scope.Clock.GetUtcNow());
        record = earlier is { Phase: UpgradePhase.Soaking }
            ? record with { Builds = earlier.BuildsOf(scope.Plan), Baseline = earlier.Baseline }
            : record with { Baseline = scope.Context.Get(Health) ?? "" };
        await scope.StoreAsync(RecordChanges.Start(Subjects.Soak, version), () => scope.Save(record));
        scope.Context.Set(Baseline, record.Baseline);
        return Progress.Done;
    }
}
