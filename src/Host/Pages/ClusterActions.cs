using Masterplan.Activities.Nodes.Artifacts;

namespace Masterplan.Host.Pages;

internal sealed record ClusterAction(string Name, string Label, string Workflow,
    Func<ActionScope, Task<IReadOnlyList<FormField>>> FieldsAsync, Func<ActionScope, Task<ActionPlan>> PlanAsync)
{
    public const string Bootstrap = "spec";

    private const string Value = "value";
    private const string Volumes = "volumes";
    private const int MostPatches = 20;

    public static IReadOnlyList<ClusterAction> All { get; } =
    [
        new("workers", "Workers", "worker-add", WorkerFieldsAsync, WorkersAsync),
        new("worker", "Remove worker", "worker-remove", Choice("Worker", async scope => Names((await scope.PlanAsync()).Workers)),
            scope => scope.Does("worker-remove", ("Nodes", scope.Form(Value)))),
        new("upgrade", "Upgrade", "cluster-upgrade", Choice("Version", VersionsAsync), UpgradeAsync),
        new("backup", "Back up", "cluster-backup", None,
            scope => scope.Does("cluster-backup", null, "Both etcd clusters are saved. The cluster is not changed.")),
        new("restore", "Restore", "cluster-restore", BackupFieldAsync,
            scope => scope.Does("cluster-restore", ("Backup", scope.Form(Value)))),
        new("compact", "Compact etcd", "etcd-compaction", None, scope => scope.Does("etcd-compaction", null,
            "Both etcd clusters drop their history and return the space, one member at a time. Every object stays.")),
        new("certificates", "Renew certificates", "certificate-renewal",
            _ => Of(new(Value, "Also those with more than 30 days left", FieldKind.Check)),
            scope => scope.Does("certificate-renewal", ("All", scope.Form(Value) == "true"),
                "Masters restart one at a time. Pods continue.")),
        new("encryption", "Rotate encryption key", "encryption-key-rotation", None, scope => scope.Does("encryption-key-rotation",
            null, "A new key encrypts every Kubernetes Secret. Masters restart three times, one at a time. Pods continue.")),
        new("master", "Replace master", "master-replace", Choice("Master", async scope => Names((await scope.PlanAsync()).Masters)),
            scope => scope.Does("master-replace", ("Node", scope.Form(Value)))),
        new("maintenance", "Maintenance now", "os-maintenance", None, scope => scope.Does("os-maintenance",
            ("IgnoreWindows", true), "Nodes that wait for an update of their operating system are drained and rebooted one by one.")),
        new(Bootstrap, "Change spec", "cluster-bootstrap", SpecFieldAsync, BootstrapAsync),
        new("teardown", "Tear down", "cluster-teardown",
            scope => Of(new(Value, $"Type {scope.Cluster} to confirm", FieldKind.Text),
                new(Volumes, "Delete the volumes and snapshots too, with their data", FieldKind.Check)), TeardownAsync),
    ];

    private static Task<IReadOnlyList<FormField>> None(ActionScope scope) => Task.FromResult<IReadOnlyList<FormField>>([]);

    private static Task<IReadOnlyList<FormField>> Of(FormField field, FormField? more = null) =>
        Task.FromResult<IReadOnlyList<FormField>>(more is null ? [field] : [field, more]);

    private static Func<ActionScope, Task<IReadOnlyList<FormField>>> Choice(
        string label, Func<ActionScope, Task<IReadOnlyList<string>>> findAsync) =>
        async scope => [new(Value, label, FieldKind.Choice) { Options = await findAsync(scope) }];

    private static IReadOnlyList<string> Names(IEnumerable<PlannedNode> nodes) => [.. nodes.Select(node => node.Name)];

    private static async Task<IReadOnlyList<FormField>> SpecFieldAsync(ActionScope scope)
    {
        var known = await scope.Services.GetRequiredService<ClusterRegistry>().FindAsync(scope.Cluster, scope.Stop);
        var stored = known?.ReadSpec();
        var yaml = stored?.LastKnown is null ? known?.SpecYaml : stored.ToYaml();
        var text = new FormField(Value, "Spec", FieldKind.Spec) { Value = yaml ?? "" };
        return stored?.NewerDefaults().Any(newer => newer.IsAdoptable) == true
            ? [text, new(ClusterWorkflows.AdoptDefaults, "Adopt the newer versions and images of this release", FieldKind.Check)]
            : [text];
    }

    private static async Task<IReadOnlyList<FormField>> WorkerFieldsAsync(ActionScope scope)
    {
        var plan = await scope.PlanAsync();
        return plan.Spec.WorkerPools.Count == 0
            ? [new(Value, "Total number of workers", FieldKind.Number) { Value = $"{plan.Workers.Count}" }]
            : [new(ActionScope.Pool, "Pool", FieldKind.Choice) { Options = [.. plan.Spec.PoolsOfWorkers().Select(pool => pool.Name)] },
                new(Value, "Total number of workers in this pool", FieldKind.Number)];
    }

    private static async Task<ActionPlan> WorkersAsync(ActionScope scope)
    {
        var held = (await scope.PlanAsync()).WorkersOf(scope.Form(ActionScope.Pool));
        if (!int.TryParse(scope.Form(Value), out var total) || total == held.Count)
            throw new ConfigurationException($"The workers of cluster '{scope.Cluster}'", Value,
                $"Enter another number than {held.Count}.");
        if (total < held.Count)
            return await scope.Does("worker-remove", ("Workers", total));
        var added = total - held.Count;
        return await scope.Does("worker-add", ("Workers", total),
            added == 1 ? "1 worker is created and joins the cluster." : $"{added} workers are created and join the cluster.");
    }

    private static async Task<ActionPlan> UpgradeAsync(ActionScope scope)
    {
        var outlook = await scope.Services.GetRequiredService<UpgradeCheck>().ReadAsync(scope.Cluster, scope.Form(Value), scope.Stop);
        return await scope.Does(
            "cluster-upgrade", ("Version", scope.Form(Value)),
            ["A backup is taken first.", $"Masters are drained and upgraded to {scope.Form(Value)} one by one, then the workers.",
                .. outlook.Losses.Select(loss => $"Loss: {loss}"), .. outlook.Findings.Select(finding => $"Fix first: {finding}")]);
    }

    private static async Task<ActionPlan> BootstrapAsync(ActionScope scope)
    {
        var adopts = scope.Form(ClusterWorkflows.AdoptDefaults) == "true";
        var input = RunInput.Of(scope.Cluster, (ClusterWorkflows.Spec, scope.Form(Value)), (ClusterWorkflows.AdoptDefaults, adopts));
        var preview = await scope.Services.GetRequiredService<BootstrapPreviews>().ReadAsync(input, scope.IsConfirmed, scope.Stop);
        var plan = await scope.Does(
            "cluster-bootstrap", ("Spec", scope.Form(Value)),
            [
                $"{preview.Masters} masters and {preview.Workers} workers with Kubernetes {preview.Version} in {preview.Zone}.",
                .. preview.CostPerMonth is { } cost && !scope.IsRehearsal
                    ? new[] { $"About CHF {cost} a month (list prices of {ClusterCost.PricesOf}, without VAT and traffic)." } : [],
                .. preview.Chain.Select(link => $"{link.Seconds:0} s: {link.What}."),
                .. preview.Warnings.Select(warning => $"Warning: {warning}"),
            ]);
        if (adopts)
            plan.Input.Values[ClusterWorkflows.AdoptDefaults] = true;
        return plan with { Sections = [.. PlanText.Sections(preview)] };
    }

    private static Task<ActionPlan> TeardownAsync(ActionScope scope)
    {
        if (scope.Form(Value) != scope.Cluster)
            throw new ConfigurationException($"The teardown of cluster '{scope.Cluster}'", Value,
                $"Type the cluster's name, {scope.Cluster}.");
        return scope.Does("cluster-teardown", (ClusterWorkflows.DeleteVolumes, scope.Form(Volumes) == "true"));
    }

    /// <summary>Preselects the default of the command, which is never the safety copy of a restore.</summary>
    private static async Task<IReadOnlyList<FormField>> BackupFieldAsync(ActionScope scope)
    {
        var backups = await scope.Services.GetRequiredService<BackupHistory>().ListAsync(scope.Cluster, scope.Stop);
        var newest = await scope.Services.GetRequiredService<EtcdBackups>().NewestAsync(scope.Cluster, scope.Stop);
        var options = backups.Select(backup => backup.Id).ToList();
        if (newest is null && options.Count > 0)
            options.Insert(0, "");
        var labels = backups.ToDictionary(backup => backup.Id, BackupHistory.Describe, StringComparer.Ordinal);
        return [new(Value, "Backup", FieldKind.Choice) { Value = newest?.Id ?? "", Options = options, Labels = labels }];
    }

    private static async Task<IReadOnlyList<string>> VersionsAsync(ActionScope scope)
    {
        var row = await new ClusterChecks(scope.Services, RunInput.Of(scope.Cluster), scope.Stop).KnownAsync();
        var (current, source) = (KubernetesVersion.Parse(row.Version), scope.Services.GetRequiredService<IArtifactSource>());
        var possible = new[] { current.Minor + 1, current.Minor }
            .SelectMany(minor => Enumerable.Range(0, MostPatches + 1).Reverse().Select(patch => $"v1.{minor}.{patch}"))
            .Where(version => KubernetesVersion.Parse(version) > current
                && !UpgradeRules.Check(current, version, new Dictionary<string, KubernetesVersion>()).Any()).ToList();
        var published = await Task.WhenAll(
            possible.Select(version => source.IsPublishedAsync(NodeArtifacts.KubeletUrl(KubernetesVersion.Parse(version)), scope.Stop)));
        return [.. possible.Where((_, index) => published[index])];
    }
}

internal sealed class ActionScope(string cluster, IServiceProvider services, IFormCollection? form, CancellationToken stop)
{
    public const string Pool = "Pool";

    public string Cluster { get; } = cluster;

    public IServiceProvider Services { get; } = services;

    public CancellationToken Stop { get; } = stop;

    public bool IsRehearsal => Services.GetRequiredService<CloudEndpoint>().IsRehearsal;

    public IEnumerable<string> Fields => form?.Keys.Where(name => name != "name") ?? [];

    public string Form(string field) => form?[field].ToString().ReplaceLineEndings("\n") ?? "";

    public bool IsConfirmed => Form(ActionPages.Confirmed) == "yes";

    public Task<ClusterPlan> PlanAsync() => Services.GetRequiredService<ClusterRegistry>().PlanAsync(Cluster, Stop);

    public Task<ActionPlan> Does(string definitionId, (string Name, object? Value)? input, params IReadOnlyList<string> lines)
    {
        var more = new[] { input, Form(Pool) is { Length: > 0 } pool ? (Pool, pool) : null }.OfType<(string, object?)>();
        return Task.FromResult(new ActionPlan(definitionId, RunInput.Of(Cluster, more), lines));
    }
}

internal sealed record ActionPlan(string DefinitionId, RunInput Input, IReadOnlyList<string> Lines)
{
    /// <summary>Shown before the lines.</summary>
    public IReadOnlyList<PlanSection> Sections { get; init; } = [];
}

internal enum FieldKind
{
    Text,
    Number,
    Check,
    Choice,
    Spec,
}

internal sealed record FormField(string Name, string Label, FieldKind Kind)
{
    public string Value { get; init; } = "";

    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The texts of options that do not show their value.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
}
