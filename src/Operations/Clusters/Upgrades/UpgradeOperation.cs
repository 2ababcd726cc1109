using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(UpgradeOperation))]

namespace Masterplan.Operations.Clusters.Upgrades;

internal sealed class UpgradeOperation : Operation
{
    private const int MostPatches = 20;

    public static OperationInput Version { get; } =
        new("Version", InputKind.Text, "The Kubernetes version, as v1.37.1; one minor version at a time.")
        {
            Option = "--to",
            ValueName = "VERSION",
            IsRequired = true,
            Label = "Version",
            ChoicesAsync = PublishedVersionsAsync,
        };

    public static OperationInput Soak { get; } =
        new("Soak", InputKind.Text, "Upgrade only the control plane, and allow a rollback for this time, as 2d or 1h30m.")
        {
            ValueName = "TIME",
            IsLater = true,
            Label = "Soak time, as 2d (optional)",
        };

    public static OperationInput Approval { get; } =
        new("Approval", InputKind.Flag, "After the soak, complete the upgrade only when a person approves.")
        {
            IsLater = true,
            Label = "After the soak, wait for an approval",
        };

    public static OperationInput Etcd { get; } =
        new("Etcd", InputKind.Text, "Raise etcd to this version in the same run, as v3.6.19.")
        {
            ValueName = "VERSION",
            IsLater = true,
            Label = "etcd version (optional)",
        };

    public override string Id => WorkflowIds.Upgrade;

    public override string Command => "upgrade";

    public override string Summary => "Upgrade a cluster to a Kubernetes version.";

    public override string Label => "Upgrade";

    public override int Rank => 40;

    public override IReadOnlyList<OperationInput> Inputs => [Version, Etcd, Soak, Approval];

    public override bool AsksWithPlan => true;

    public override Footprint Footprint => Footprint.Routine with
    {
        Keeps = Parts.WorkerList | Parts.Drains,
        Duties = Duties.ChangeVersion | Duties.Soak,
    };

    public override string BackupReason => "before an upgrade";

    public override string? StartNotice(RunInput input)
    {
        if (SoakTime.Parse(input.Text(Soak)) is null)
            return null;

        return "The run waits during the soak. "
            + "You can leave with Ctrl-C then: a server completes the upgrade, and so does this command if you repeat it.";
    }

    public override async Task CheckAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var version = scope.Input.Text(Version);
        var subject = $"The upgrade of cluster '{scope.Cluster}' to {version}";

        var faults = Faults(KubernetesVersion.Parse(known.Version), version);
        var record = scope.Get<UpgradeRecords>().Find(scope.Cluster);
        faults.AddRange(UpgradeRules.Beside(record, version));

        if (scope.Input.Text(Soak) is { Length: > 0 } soak)
            faults.AddRange(SoakRules.Check(known, record, version, soak));
        else if (scope.Input.Flag(Approval))
            faults.Add(new(Approval.Path, "Only a soak waits for an approval. Give a soak time too (in a command, --soak 2d)."));

        if (faults.Count == 0)
            faults.AddRange(EmulationFlags.Against(known.ReadSpec().Spec, KubernetesVersion.Parse(version)));
        if (faults.Count > 0)
            throw new ConfigurationException(subject, faults);

        await scope.CheckPublishedAsync(known.ReadSpec().Spec, version, subject, Version.Path);
        if (scope.Input.Text(Etcd) is { Length: > 0 } etcd)
            await CheckEtcdAsync(scope, known, etcd, subject);
    }

    private static async Task CheckEtcdAsync(OperationScope scope, ClusterRow known, string version, string subject)
    {
        var next = SpecRevision.Revise(known, scope.Cluster, new("") { EtcdVersion = version }).Spec;
        var url = NodeArtifacts.EtcdUrl(next);
        var source = scope.Get<IArtifactSource>();
        if (!next.Artifacts.Checksums.ContainsKey(url) && !await source.IsPublishedAsync(url, scope.CancellationToken))
            throw new ConfigurationException(subject, Etcd.Path, $"etcd {version} does not exist: '{url}' was not found.");

        await EtcdUpgrade.CheckAsync(await scope.OfClusterAsync(), known.ReadSpec().Spec, next);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedAsync), LiveGoals.Kubelet(scope.Input.Text(Version))];

    public override Task<string> VersionAsync(OperationScope scope) => Task.FromResult(scope.Input.Text(Version));

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var versions = $"Kubernetes: {known.Version} -> {scope.Input.Text(Version)}";
        var inputs = await base.ChangesAsync(scope);
        return [versions, .. inputs.Skip(1)];
    }

    public override async Task<string?> VersionChangeAsync(OperationScope scope)
    {
        var (current, target) = ((await scope.KnownAsync()).Version, scope.Input.Text(Version));
        return current == target ? null : $"Kubernetes {current} -> {target}";
    }

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var version = (await scope.FindAsync())!.Version;
        if (version == scope.Input.Text(Version))
            return null;

        return $"cluster '{scope.Cluster}' still has Kubernetes {version}";
    }

    /// <summary>A rollback or another upgrade may have cancelled the run, so repeating it is no advice.</summary>
    public override string? ClosingText(RunSummary summary)
    {
        if (summary is not { Status: "cancelled", Changes: > 0 })
            return null;

        return "The run was cancelled, and its locks were released. "
            + $"See where the upgrade stands with: {summary.Line("status", summary.Cluster)}";
    }

    public override async Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        await scope.FindPlanAsync() is { } plan ? WaitChain.OfUpgrade(plan, waits) : 0;

    public override async Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var plan = await base.PlanAsync(scope, form);
        var version = plan.Input.Text(Version);
        var nodes = $"Masters are drained and upgraded to {version} one by one, then the workers.";
        if (plan.Input.Text(Soak).Length == 0)
            return plan with { Effects = [nodes] };

        var soak = $"Only the control plane gets {version} now. The rest follows after the soak.";
        return plan with { Effects = [soak, nodes] };
    }

    private static List<ConfigurationFault> Faults(KubernetesVersion current, string version) =>
        [.. UpgradeRules.Check(current, version, new Dictionary<string, KubernetesVersion>())];

    /// <summary>Newest first.</summary>
    private static async Task<IReadOnlyList<string>> PublishedVersionsAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var current = KubernetesVersion.Parse(known.Version);
        int[] minors = [current.Minor + 1, current.Minor];
        var patches = Enumerable.Range(0, MostPatches + 1).Reverse();
        var possible = minors
            .SelectMany(minor => patches.Select(patch => $"v1.{minor}.{patch}"))
            .Where(version => KubernetesVersion.Parse(version) > current && Faults(current, version).Count == 0)
            .ToList();

        var source = scope.Get<IArtifactSource>();
        var urls = possible.Select(version => NodeArtifacts.KubeletUrl(KubernetesVersion.Parse(version)));
        var answers = urls.Select(url => source.IsPublishedAsync(url, scope.CancellationToken));
        var isPublished = await Task.WhenAll(answers);
        return [.. possible.Where((_, index) => isPublished[index])];
    }
}
