using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Scheduling;

namespace Masterplan.Scenarios.WorstDay;

public sealed class OtherClusterTests
{
    private const string Clone = "undelete demo --namespace shop --from prod";
    private const string Bucket = "https://sos-ch-dk-2.exo.io/copies/rehearsal";
    private const string AddOns = "addOns: {coreDns: false, metricsServer: false, ingress: none}";

    private const string Backups =
        "backup: {bucket: copies, endpoint: 'https://sos-ch-dk-2.exo.io', volumes: [{namespace: shop}]}";

    private const string Namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}";

    private const string Secret =
        "{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, data: {word: b3Blbg==}}";

    [Fact]
    [Trait("Length", "long")]
    public async Task A_clone_gets_the_secrets_and_a_volume_of_its_own()
    {
        await using var stage = await WithProductionAsync();
        await stage.BootstrapAsync(stage.Spec(more: AddOns));

        var plan = await stage.SucceedAsPlannedAsync(Clone);

        plan.Losses.ShouldContain(loss => loss.Contains("Secrets of cluster 'prod' come along"));
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
        (await Applications.ReadAsync(stage, "secret login -n shop", "data.word")).ShouldBe("b3Blbg==");
        using var cloud = stage.Cloud();
        var volumes = await cloud.BlockStorage.ListAsync(Flows.Token);
        volumes.Select(volume => volume.Instance!.Id).Distinct().Count().ShouldBe(2);

        var original = volumes.Single(volume => volume.Name.Contains("prod"));
        var refused = await stage.SucceedAsync($"{Clone} --object persistentvolume/{original.Name}");
        refused.Summary["warnings"].ShouldContain("storage of another cluster");
        await stage.SucceedAsync($"{Clone} --revert-claim data-database-0");
        await stage.SucceedAsync("teardown demo --delete-volumes");
        var left = (await cloud.BlockStorage.ListAsync(Flows.Token)).ShouldHaveSingleItem();
        left.SnapshotIds.ShouldBe(original.SnapshotIds);
        (left with { BlockStorageSnapshots = original.BlockStorageSnapshots }).ShouldBe(original);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_namespace_moves_to_another_zone_from_the_bucket_alone()
    {
        await using var stage = await WithProductionAsync();
        await stage.SucceedAsync("teardown prod");
        var asked = stage.NoteRequests("ch-gva-2");
        await stage.BootstrapAsync(stage.Spec(more: $"zone: ch-dk-2\n{AddOns}"));

        var plan = await stage.SucceedAsPlannedAsync($"{Clone} --bucket {Bucket}");

        plan.Warnings.ShouldContain(warning => warning.Contains("stay in their zone"));
        (await Applications.ReadAsync(stage, "secret login -n shop", "data.word")).ShouldBe("b3Blbg==");
        (await Applications.ReadAsync(stage, "statefulset database -n shop", "spec.replicas")).ShouldBe("0");
        asked.ShouldBeEmpty();
        await stage.RefuseAsync("status prod");
    }

    [Fact]
    public async Task Only_the_request_of_an_admin_reads_another_cluster()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var input = new { Cluster = "demo", Namespace = "shop", From = "prod" };
        var call = new { workflowDefinitionId = "object-undelete", input, waitForCompletion = true };
        await stage.PublishChoreAsync(Flows.Step("Elsa.ExecuteWorkflow", call));
        var trigger = await stage.ApplyAsync(workers: 1, """
            triggers: [{name: t, workflow: object-undelete, cron: "@daily", inputs: {namespace: a, from: prod}}]
            """);
        trigger.ShouldExitWith(2).Errors.ShouldContain("Only an admin");
        (await stage.RefuseAsync(Clone)).ShouldContain("Name its bucket");
        (await stage.RefuseAsync($"{Clone}/.. --bucket copies")).ShouldMatch("(?s)from: .*bucket: ");
        var remote = await stage.ServeAsync(Flows.Token);

        foreach (var command in (string[])[Clone, $"{Clone} --dry-run", "run chore demo --dry-run", "run chore demo"])
        {
            var answer = await remote.RunAsync(command.Split(' '));
            (answer.Output + answer.Errors).ShouldContain("Only an admin", customMessage: command);
        }
    }

    private static async Task<Stage> WithProductionAsync()
    {
        var stage = new Stage();
        await stage.SucceedAsync($"bootstrap prod --spec {stage.Spec(more: $"{AddOns}\n{Backups}")}");
        var objects = $"---\n{Namespace}\n---\n{Secret}\n---\n{Workloads.Database.Replace("default", "shop")}";
        await stage.KubectlOfAsync("prod", $"apply -f {stage.Write(objects)}");
        await stage.KubectlOfAsync("prod", "rollout status statefulset database -n shop");
        await stage.SucceedAsync("backup prod");
        return stage;
    }
}
