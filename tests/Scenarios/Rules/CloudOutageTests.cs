using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

/// <summary>What a run has stopped, it starts again without the cloud.</summary>
public sealed class CloudOutageTests
{
    private const string CloudPath = "/ch-gva-2/v2/";

    /// <summary>The commands before the last one prepare it.</summary>
    private static readonly Dictionary<string, string> Commands = new()
    {
        [WorkflowIds.Restore] = "backup demo; restore demo",
        [WorkflowIds.Recovery] = "backup demo; LOSE; recover demo",
        [WorkflowIds.Upgrade] = $"upgrade demo --to {Meeting.Patch}",
        [WorkflowIds.Rollback] = $"upgrade demo --to {Meeting.Patch}; rollback demo",
        [WorkflowIds.Bootstrap] = "bootstrap demo --spec FLAG",
        [WorkflowIds.Apply] = "apply demo --spec FLAG",
        [WorkflowIds.Rotation] = "rotate demo",
        [WorkflowIds.KeyRotation] = "certificates demo --rotate-encryption-key",
        [WorkflowIds.Renewal] = "certificates demo --renew --all",
    };

    /// <summary>These stop no service of a machine that stays, or leave that to an operation above.</summary>
    private static readonly string[] Others =
    [
        "cluster-teardown", "worker-add", "worker-remove", "worker-replace", "master-replace", "master-remove", "cluster-backup",
        "backup-drill", "etcd-compaction", "cluster-health", "cluster-patch", "upgrade-rehearsal", "cluster-unprotect", "drain-cleanup",
        "os-maintenance", "object-undelete",
    ];

    /// <summary>The recovery of an only master has nothing to stop.</summary>
    public static TheoryData<string, int> Stopping =>
        [.. from operation in Commands.Keys from masters in (int[])[1, 3] where (operation, masters) != (WorkflowIds.Recovery, 1) select (operation, masters)];

    [Fact]
    public void Each_operation_has_a_row() => Operation.Ids.ShouldBe(Commands.Keys.Concat(Others), ignoreOrder: true);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Stopping))]
    public async Task The_control_plane_returns_while_the_cloud_is_away(string operation, int masters)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters);
        var flag = stage.Spec(masters, more: Desk.Bare + "\nkubernetes: {apiServer: {flags: {event-ttl: 2h}}}");
        var commands = Commands[operation].Replace("FLAG", flag).Split("; ");
        foreach (var command in commands[..^1])
            await (command == "LOSE" ? LoseMostMastersAsync(stage, masters) : stage.SucceedAsync(command));
        var cut = CutAtFirstStop(stage);

        using var running = stage.Start(commands[^1].Split(' '));
        await cut.WaitAsync(Stage.Guard, stage.Clock, Desk.Token);
        await Task.Delay(TimeSpan.FromMinutes(20), stage.Clock, Desk.Token);

        var run = (await Scheduling.Flows.RunsOfAsync(stage, operation))[^1].Id;
        var shown = await stage.RunPlainAsync("runs", "show", run);
        for (var number = 1; number <= masters; number++)
            (await stage.MachineAsync($"demo-master-{number}")).Disk.Exists("/etc/kubernetes/manifests/kube-apiserver.yaml").ShouldBeTrue(shown.Output);
        (await stage.KubectlAsync("create", "configmap", "written")).ExitCode.ShouldBe(0, shown.Output);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_pods_of_a_reverted_claim_start_when_the_cloud_returns_after_hours()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: Desk.WithVolumes + "\nbackup: {volumes: [{namespace: shop}]}"));
        await stage.StartDatabaseAsync();
        await stage.BackUpAsync();
        var cut = CutAt(stage, request => request.Method == HttpMethod.Delete && $"{request.RequestUri}".Contains("/pods/database-0"));

        using var running = stage.Start("undelete", "demo", "--namespace", "shop", "--revert-claim", "data-database-0");
        await cut.WaitAsync(Stage.Guard, stage.Clock, Desk.Token);
        await Task.Delay(TimeSpan.FromHours(2), stage.Clock, Desk.Token);
        stage.Network.UnreachablePaths.Clear();

        (await running.EndAsync()).ShouldSucceed();
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
    }

    private static async Task LoseMostMastersAsync(Stage stage, int masters)
    {
        using var portal = new Portal(stage);
        await portal.DeleteAsync(masters == 1 ? ["demo-master-1"] : ["demo-master-2", "demo-master-3"]);
    }

    private static Task CutAtFirstStop(Stage stage) => CutAt(stage, request =>
    {
        if (request.Content is null || !request.RequestUri!.AbsolutePath.Contains("/rehearsal/nodes/"))
            return false;

        var body = new StreamReader(request.Content.ReadAsStream()).ReadToEnd();
        var removesPod = request.RequestUri.AbsolutePath.EndsWith("/delete") && body.Contains("/manifests/");
        return removesPod || (body.Contains("systemctl") && body.Contains("infra-etcd") && body.Contains("SIGKILL"));
    });

    private static Task CutAt(Stage stage, Func<HttpRequestMessage, bool> isMoment)
    {
        var cut = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        stage.Network.Substitute = request =>
        {
            if (!cut.Task.IsCompleted && isMoment(request) && cut.TrySetResult())
                stage.Network.UnreachablePaths.Add(CloudPath);
            return null;
        };
        return cut.Task;
    }
}
