using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Workflows;

/// <summary>An update leaves edited workflows of earlier releases published, beside today's.</summary>
public sealed class ReleasedWorkflowsTests
{
    private const string First = "a1644880";
    private const string Newest = "0df2f648";
    private const string ConfigMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: later, namespace: default }\n";
    private static readonly string[] Children = ["etcd-backup", "master-configure", "worker-configure", "worker-replace", "webhook"];

    public enum Kept
    {
        All,
        Parents,
        Children,
    }

    /// <summary>Their bootstraps have one step for each add-on of their time.</summary>
    private static readonly string[] WithoutTraefik = [First, "430744d9"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Each release as a whole, and the newest one mixed with today's workflows.</summary>
    public static TheoryData<string, Kept> Mixtures => new(
        Directory.GetDirectories(Repository.PathOf("tests", "Released", "Workflows"))
            .Select(folder => (Path.GetFileName(folder), Kept.All))
            .Concat([(Newest, Kept.Parents), (Newest, Kept.Children)]));

    [Fact]
    public async Task The_first_teardown_leaves_no_volume_key_and_refuses_an_input_that_it_would_ignore()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, more: ""));
        await stage.ShouldBeAsPlannedAsync();
        await PublishAsync(stage, First, id => id is "cluster-teardown" or "worker-remove");

        (await stage.RunAsync("teardown", "demo", "--delete-volumes")).ShouldExitWith(2)
            .Errors.ShouldContain("deleteVolumes: The published version of 'cluster-teardown' does not have this input.");
        (await stage.RunAsync("worker-remove", "demo", "--node", "demo-worker-1")).ShouldExitWith(2).Errors.ShouldContain("nodes: ");
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    [Theory]
    [MemberData(nameof(Mixtures))]
    [Trait("Length", "long")]
    public async Task The_workflows_of_a_release_serve_a_clusters_whole_life(string release, Kept kept)
    {
        await using var stage = new Stage();
        Directory.CreateDirectory(stage.Data);
        // The first command that could execute runs publishes today's workflows.
        (await stage.RunAsync("backup", "demo")).ShouldExitWith(2);
        await PublishAsync(stage, release, id => IsKept(id, kept));

        await BuildAsync(stage, installsVolumes: release != First, ingress: WithoutTraefik.Contains(release) ? "nginx" : "traefik");
        await ResizeAsync(stage);
        await UpgradeAsync(stage);
        await RestoreAsync(stage);
        await MaintainAsync(stage);
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
        await using var records = stage.Records;
        records.Secrets().Keys.ShouldNotContain(name => name.StartsWith("clusters/", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_schedule_of_the_first_release_starts_runs_under_the_clusters_name()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        stage.PutBeforeLook(minute: 3);
        await PublishAsync(stage, First, id => id is "cluster-backup" or "etcd-backup");

        await stage.ServeUntilDispatchedAsync("etcd-backup", runs: 1, Token);
        await using var records = stage.Records;
        (await records.Backups.ListAsync("demo", Token)).ShouldHaveSingleItem();
    }

    /// <summary>The bootstrap is both: the restore runs it as a child.</summary>
    private static bool IsKept(string id, Kept kept)
    {
        var isChild = Children.Contains(id) || id.StartsWith("node-", StringComparison.Ordinal);
        return kept == Kept.All || id == "cluster-bootstrap" || isChild == (kept == Kept.Children);
    }

    private static async Task PublishAsync(Stage stage, string release, Func<string, bool> isKept)
    {
        await using var records = stage.Records;
        var files = Directory.GetFiles(Repository.PathOf("tests", "Released", "Workflows", release));
        foreach (var file in files.Where(file => isKept(Path.GetFileNameWithoutExtension(file))))
            await records.Definitions.ImportAsync(await File.ReadAllTextAsync(file, Token), Token);
    }

    private static async Task ShouldBeSettledAsync(Stage stage) =>
        (await stage.ChangesAsync((await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Run)).ShouldBeEmpty();

    private static async Task BuildAsync(Stage stage, bool installsVolumes, string ingress)
    {
        var receiver = stage.Own(new Receiver(stage));
        var spec = stage.Spec(3, 2, $"addOns: {{ ingress: {ingress} }}");
        var built = (await stage.RunAsync("bootstrap", "demo", "--spec", spec, "--webhook", receiver.Url)).ShouldSucceed();
        (await receiver.NextAsync()).Body.ShouldContain("\"event\":\"succeeded\"");
        built.Summary["warnings"].Contains("volumes", StringComparison.Ordinal).ShouldBe(!installsVolumes, built.ToString());
        if (!installsVolumes)
            spec = stage.Spec(3, 2, $"addOns: {{ ingress: {ingress}, volumes: false, networkPolicies: false }}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        await ShouldBeSettledAsync(stage);
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task ResizeAsync(Stage stage)
    {
        (await stage.RunAsync("worker-add", "demo", "--workers", "3")).ShouldSucceed();
        (await stage.RunAsync("worker-remove", "demo", "--workers", "2")).ShouldSucceed();
        (await stage.RunAsync("master-replace", "demo", "demo-master-2")).ShouldSucceed();
        await stage.ShouldHaveAllMembersAsync();
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task UpgradeAsync(Stage stage)
    {
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldSucceed();
        var versions = await stage.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}");
        versions.ShouldSucceed().Output.Split(' ').ShouldBe(Enumerable.Repeat("v1.37.1", 5));
        await ShouldBeSettledAsync(stage);
    }

    private static async Task RestoreAsync(Stage stage)
    {
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(ConfigMap))).ShouldSucceed();
        var restored = (await stage.RunAsync("restore", "demo")).ShouldSucceed();
        (await stage.KubectlAsync("get", "configmap", "later")).ShouldExitWith(1);
        (await stage.ChangesAsync(restored.Run)).Count(change => change.Contains("demo-worker-1: kubelet")).ShouldBe(1);
        await stage.ShouldHaveAllMembersAsync();
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task MaintainAsync(Stage stage)
    {
        (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed().Summary["changes"].ShouldNotBe("0");
        (await stage.RunAsync("certificates", "demo", "--rotate-encryption-key")).ShouldSucceed();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        var maintained = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();
        (await stage.ChangesAsync(maintained.Run)).ShouldContain(change => change.Contains("demo-master-1: reboot"));
        await stage.ShouldBeAsPlannedAsync();
    }
}
