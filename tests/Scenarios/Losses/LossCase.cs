using System.Text.Json.Nodes;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Losses;

/// <summary>A small cluster, and a request that gives up something of it.</summary>
/// <param name="Kind">The kind of the loss, as its ID begins.</param>
/// <param name="OperationId">The operation that causes it.</param>
internal sealed record LossCase(string Kind, string OperationId)
{
    private const string Worker = "demo-worker-2";
    private const string WithIngressAddress = "addOns: {coreDns: false, metricsServer: false, volumes: false, networkPolicies: false, ingressElasticIp: true}";
    private const string Note = "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}";
    private const string Space = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}";

    public static IReadOnlyList<LossCase> All { get; } =
    [
        new("Machine", "worker-remove") { Workers = 2, Inputs = { ["Nodes"] = Worker }, IsDrawn = true, Watch = MachineOf(Worker) },
        new("Machine", "master-replace") { Masters = 3, Inputs = { ["Node"] = "demo-master-3" }, IsDrawn = true, Watch = MachineOf("demo-master-3") },
        new("Machine", "master-remove") { Masters = 3, Inputs = { [nameof(LossCase.Masters)] = 1 }, IsDrawn = true, Watch = MachineOf("demo-master-3") },
        new("Machine", "cluster-bootstrap") { Pool = ", instanceType: standard.medium", NextFields = Desk.Bare, Watch = MachineOf("demo-worker-1") },
        new("LocalData", "worker-replace") { Workers = 2, Inputs = { ["Node"] = Worker }, Prepare = stage => AddLocalVolumeAsync(stage, Worker), Watch = MachineOf(Worker) },
        new("EtcdData", "cluster-restore") { Inputs = { ["Backup"] = "latest" }, Prepare = WriteAfterBackupAsync, Watch = ObjectOf("configmaps", "default", "later") },
        new("EtcdData", "cluster-recovery") { Prepare = LoseMasterAsync, Watch = MachineOf("demo-master-1"), ChangesSpec = false },
        new("Cluster", "cluster-teardown") { Watch = MachineOf("demo-master-1") },
        new("Volume", "cluster-teardown") { Fields = Desk.WithVolumes, Inputs = { ["DeleteVolumes"] = true }, Prepare = stage => stage.StartDatabaseAsync(), Watch = MachineOf("demo-master-1") },
        new("ClaimChanges", "object-undelete")
        {
            Fields = $"{Desk.WithVolumes}\nbackup: {{volumes: [{{namespace: shop}}]}}",
            Inputs = { ["Namespace"] = "shop", ["RevertClaims"] = "data-database-0" },
            Prepare = BackUpDatabaseAsync,
            Watch = ObjectOf("persistentvolumeclaims", "shop", "data-database-0"),
        },
        new("Credentials", "cluster-rotation") { Inputs = { ["Complete"] = true }, IsDrawn = true, Prepare = stage => stage.SucceedAsync("rotate demo"), Watch = RotationAsync },
        OfSpec("Safeguard", "cluster-apply", "maintenance: {freezes: [2099-12-24]}"),
        OfSpec("Safeguard", "cluster-bootstrap", "maintenance: {freezes: [2099-12-24]}"),
        OfSpec("Workload", "cluster-bootstrap", $"manifests: [{{name: shop, content: '{Note}'}}]") with { NeedsAdmin = true },
        OfSpec("StoredObject", "cluster-bootstrap", $"manifests: [{{name: shop, deleteData: true, content: '{Space}'}}]") with { NeedsAdmin = true },
        new("BackupHistory", "cluster-bootstrap") { NextFields = $"{Desk.Bare}\nbackup: {{keep: 1, keepDaily: 0, keepWeekly: 0}}", Prepare = stage => stage.BackUpAsync(), Watch = SpecAsync },
        new("Address", "cluster-bootstrap") { Fields = WithIngressAddress, NextFields = Desk.Bare, Watch = SpecAsync },
    ];

    public string Name => $"{Kind} by {OperationId}";

    public Operation Operation => Operation.Find(OperationId)!;

    /// <summary>Whoever sets up an unattended run of this operation has asked for the loss.</summary>
    public bool IsDrawn { get; private init; }

    /// <summary>A step starts its operation as an operator, who may not change this field.</summary>
    public bool NeedsAdmin { get; private init; }

    /// <summary>False if the cluster is too broken for a bootstrap.</summary>
    public bool ChangesSpec { get; private init; } = true;

    /// <summary>Its answer changes with the loss.</summary>
    public required Func<Stage, Task<string>> Watch { get; init; }

    private JsonObject Inputs { get; } = [];

    private int Masters { get; init; } = 1;

    private int Workers { get; init; } = 1;

    private string Pool { get; init; } = "";

    private string Fields { get; init; } = Desk.Bare;

    /// <summary>The fields of the spec that the request brings.</summary>
    private string? NextFields { get; init; }

    private Func<Stage, Task> Prepare { get; init; } = _ => Task.CompletedTask;

    public static Task AddLocalVolumeAsync(Stage stage, string node) => stage.CreateAsync("persistentvolumes", null, $$"""
        metadata: {name: orders}
        spec:
          local: {path: /srv}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{node}}]}]}]} }
        """);

    public static Func<Stage, Task<string>> MachineOf(string node) => async stage =>
    {
        using var cloud = stage.Cloud();
        var instances = await cloud.Instances.ListAsync();
        return string.Join(' ', instances.Where(one => one.Name == node).Select(one => one.Id));
    };

    public JsonObject Request()
    {
        var inputs = Inputs.DeepClone().AsObject();
        if (NextFields is not null)
            inputs["Spec"] = SpecOf(pool: "", NextFields);
        return inputs;
    }

    /// <summary>The further fields must not be a loss for a request that omits them.</summary>
    public async Task BuildAsync(Stage stage, string more)
    {
        await stage.BootstrapAsync(stage.Write(SpecOf(Pool, Fields)));
        if (more.Length > 0)
            await ChangeSpecAsync(stage, more);
        await Prepare(stage);
    }

    public Task ChangeSpecAsync(Stage stage, string more) =>
        stage.SucceedAsync($"bootstrap demo --spec {stage.Write(SpecOf(Pool, $"{Fields}\n{more}"))}");

    private static LossCase OfSpec(string kind, string operation, string omitted) =>
        new(kind, operation) { Fields = $"{Desk.Bare}\n{omitted}", NextFields = Desk.Bare, Watch = SpecAsync };

    private static Func<Stage, Task<string>> ObjectOf(string plural, string space, string name) =>
        async stage => $"{(await stage.ApiClusterAsync()).Objects.Find(plural, space, name)?["metadata"]?["uid"]}";

    private static async Task<string> SpecAsync(Stage stage)
    {
        await using var records = stage.Records;
        return (await records.Clusters.FindAsync("demo"))!.SpecYaml;
    }

    private static async Task<string> RotationAsync(Stage stage)
    {
        var status = await stage.SucceedAsync("status demo");
        return $"{status.Output.Contains("rotate demo --complete") || status.Output.Contains("\"--complete\"")}";
    }

    private static async Task WriteAfterBackupAsync(Stage stage)
    {
        await stage.BackUpAsync();
        await stage.NoteAsync("later");
    }

    private static async Task LoseMasterAsync(Stage stage)
    {
        await stage.BackUpAsync();
        using var portal = new Portal(stage);
        await portal.DeleteAsync("demo-master-1");
    }

    private static async Task BackUpDatabaseAsync(Stage stage)
    {
        await stage.StartDatabaseAsync();
        await stage.BackUpAsync();
    }

    private string SpecOf(string pool, string fields) => $"masters: {{count: {Masters}}}\nworkers: {{count: {Workers}{pool}}}\n{fields}\n";
}
