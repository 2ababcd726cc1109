using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(UpgradeOperation))]

namespace Masterplan.Host.Clusters.Operations;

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
            FormName = OperationForm.Value,
            ChoicesAsync = PublishedVersionsAsync,
        };

    public override string Id => "cluster-upgrade";

    public override string Command => "upgrade";

    public override string Summary => "Upgrade a cluster to a Kubernetes version.";

    public override string Label => "Upgrade";

    public override int Rank => 40;

    public override IReadOnlyList<OperationInput> Inputs => [Version];

    public override string BackupReason => "before an upgrade";

    public override async Task CheckAsync(OperationScope scope)
    {
        var known = await scope.KnownAsync();
        var version = scope.Input.Text(Version);
        var subject = $"The upgrade of cluster '{scope.Cluster}' to {version}";
        var faults = Faults(KubernetesVersion.Parse(known.Version), version);
        if (faults.Count > 0)
            throw new ConfigurationException(subject, faults);
        await scope.CheckPublishedAsync(known.ReadSpec().Spec, version, subject, Version.Path);
    }

    public override Task<string> VersionAsync(OperationScope scope) => Task.FromResult(scope.Input.Text(Version));

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope) =>
        [$"Kubernetes: {(await scope.KnownAsync()).Version} -> {scope.Input.Text(Version)}"];

    public override async Task<string?> MissedAsync(OperationScope scope)
    {
        var version = (await scope.FindAsync())!.Version;
        return version == scope.Input.Text(Version) ? null : $"cluster '{scope.Cluster}' still has Kubernetes {version}";
    }

    public override async Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        await scope.FindPlanAsync() is { } plan ? WaitChain.OfUpgrade(plan, waits) : 0;

    public override async Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var plan = await base.PlanAsync(scope, form);
        var version = plan.Input.Text(Version);
        var outlook = await scope.Get<UpgradeCheck>().ReadAsync(scope.Cluster, version, scope.CancellationToken);
        return plan with
        {
            Effects = ["A backup is taken first.", $"Masters are drained and upgraded to {version} one by one, then the workers."],
            Losses = outlook.Losses,
            Obstacles = outlook.Findings,
        };
    }

    private static List<ConfigurationFault> Faults(KubernetesVersion current, string version) =>
        [.. UpgradeRules.Check(current, version, new Dictionary<string, KubernetesVersion>())];

    /// <summary>Newest first.</summary>
    private static async Task<IReadOnlyList<string>> PublishedVersionsAsync(OperationScope scope)
    {
        var current = KubernetesVersion.Parse((await scope.KnownAsync()).Version);
        int[] minors = [current.Minor + 1, current.Minor];
        var possible = minors
            .SelectMany(minor => Enumerable.Range(0, MostPatches + 1).Reverse().Select(patch => $"v1.{minor}.{patch}"))
            .Where(version => KubernetesVersion.Parse(version) > current && Faults(current, version).Count == 0)
            .ToList();
        var source = scope.Get<IArtifactSource>();
        var urls = possible.Select(version => NodeArtifacts.KubeletUrl(KubernetesVersion.Parse(version)));
        var isPublished = await Task.WhenAll(urls.Select(url => source.IsPublishedAsync(url, scope.CancellationToken)));
        return [.. possible.Where((_, index) => isPublished[index])];
    }
}
