using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class BastionTests
{
    private const string First = "198.51.100.7";
    private const string Second = "198.51.100.8";
    private const string Small = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";

    private static readonly SshKey Key = SshKey.Create("bastion");

    [Fact]
    [Trait("Length", "long")]
    public async Task New_cluster_admits_only_its_bastion_and_is_built_through_it()
    {
        await using var stage = new Stage();
        await StoreKeyAsync(stage);
        var spec = stage.Spec(more: $"{Small}\naccess: {{apiElasticIp: false, apiCidrs: [], bastion: {BastionAt(First)} }}");

        (await stage.RunAsync("apply", "demo", "--spec", spec)).ShouldSucceed();

        (await NetworksAsync(stage, 22)).ShouldBe([$"{First}/32"]);
        (await NetworksAsync(stage, 6443)).ShouldBe([$"{First}/32"]);
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");
        var kubeconfig = await stage.RunPlainAsync("kubeconfig", "demo", "--proxy", "socks5://127.0.0.1:1080");
        kubeconfig.Output.ShouldMatch("proxy-url: .?socks5://127.0.0.1:1080");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Existing_cluster_gets_changes_and_drops_a_bastion_and_each_route_works_before_the_old_one_closes()
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);

        foreach (var (address, network) in new[] { (First, $"{First}/32"), (Second, $"{Second}/32"), ("", "127.0.0.0/8") })
        {
            var changes = (await stage.ChangesAsync((await ApplyAsync(stage, address)).ShouldSucceed().Run)).ToList();

            (await NetworksAsync(stage, 22)).ShouldBe([network]);
            var ofMasters = changes.FindAll(change => change.Contains("master"));
            ofMasters.FindIndex(change => change.Contains("route to the masters")).ShouldBe(1, string.Join('\n', changes));
        }
    }

    [Fact]
    public async Task New_route_that_reaches_no_node_leaves_the_old_one_open()
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);
        stage.FailRequests(request => request.RequestUri!.Query.Contains($"bastion={First}"));

        var run = (await ApplyAsync(stage, First)).ShouldExitWith(3);

        run.Incidents.ShouldAllBe(incident => incident.Contains("the old one stays open"));
        (await NetworksAsync(stage, 22)).ShouldContain("127.0.0.0/8");
        await stage.SucceedAsync("ssh demo master-1 true");
    }

    [Theory]
    [InlineData(First, "bastion.example.org", "access.bastion.address")]
    [InlineData("user: jump", "user: ''", "access.bastion.user")]
    [InlineData("ssh-ed25519 ", "SHA256:", "A fingerprint is not enough")]
    [InlineData("${secret:bastion}", "id_ed25519", "access.bastion.privateKey")]
    [InlineData("secret:bastion", "secret:missing", "masterplan secrets set demo missing")]
    [InlineData("secret:bastion", "secret:public", "is no private key")]
    [InlineData(First, Second, $"The bastion jump@{Second}:22 does not answer")]
    public async Task Wrong_bastion_is_refused_and_changes_nothing(string right, string wrong, string message)
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);
        (await stage.PipeAsync(Key.PublicKey, "secrets", "set", "demo", "public")).ShouldSucceed();
        Stop(stage, Second);
        var before = (await stage.MutationsAsync()).Count;

        var spec = stage.Spec(more: $"{Small}\naccess: {{bastion: {BastionAt(First).Replace(right, wrong)} }}");
        (await stage.RunAsync("apply", "demo", "--spec", spec)).ShouldExitWith(2).Errors.ShouldContain(message);

        (await stage.MutationsAsync()).Count.ShouldBe(before);
        (await stage.SucceedAsync("spec demo --history")).Lines.Count.ShouldBe(1);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("upgrade demo --to v1.37.1")]
    [InlineData("worker-add demo --workers 2")]
    [InlineData("worker-replace demo worker-1 --yes")]
    public async Task Bastion_that_stops_in_the_middle_suspends_the_run_with_that_cause(string command)
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);
        (await ApplyAsync(stage, First)).ShouldSucceed();
        using var running = stage.Start(command.Split(' '));
        for (var step = 0; step < 8; step++)
            await running.NextAsync(line => line.Event == "Completed");

        Stop(stage, First);
        var run = (await running.EndAsync()).ShouldExitWith(3);

        run.Summary.Text.ShouldContain("bastion-unreachable");
        stage.Network.UnreachablePaths.Clear();
        (await stage.RunAsync("runs", "retry", run.Run)).ShouldSucceed();
    }

    [Fact]
    public async Task Dead_bastion_is_the_only_finding_and_no_recovery_takes_it_for_dead_masters()
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);
        (await ApplyAsync(stage, First)).ShouldSucceed();
        Stop(stage, First);
        var before = (await stage.MutationsAsync()).WithoutGroups();

        var status = await stage.RunPlainAsync("status", "demo");
        status.Output.ShouldContain($"The bastion jump@{First}:22 does not answer");
        status.Output.ShouldNotContain("recover");
        var recovery = await stage.RunAsync("recover", "demo", "--yes");

        recovery.ExitCode.ShouldNotBe(0);
        $"{recovery.Output}{recovery.Errors}".ShouldContain("The bastion");
        (await stage.MutationsAsync()).WithoutGroups().ShouldBe(before);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Bastion_that_is_lost_for_good_blocks_neither_its_successor_nor_a_teardown()
    {
        await using var stage = new Stage();
        await PrepareAsync(stage);
        (await ApplyAsync(stage, First)).ShouldSucceed();
        Stop(stage, First);

        (await ApplyAsync(stage, Second)).ShouldSucceed();
        (await NetworksAsync(stage, 22)).ShouldBe([$"{Second}/32"]);

        Stop(stage, Second);
        await stage.SucceedAsync("teardown demo --yes");
        await stage.ShouldBeEmptyAsync();
    }

    private static string BastionAt(string address) =>
        $"{{address: {address}, user: jump, hostKey: '{address} {Key.PublicKey}', privateKey: '${{secret:bastion}}'}}";

    private static void Stop(Stage stage, string address) => stage.Network.UnreachablePaths.Add(RehearsalBastions.PathOf(address));

    private static async Task StoreKeyAsync(Stage stage) =>
        (await stage.PipeAsync(Key.PrivateKey.ReplaceLineEndings("\r\n"), "secrets", "set", "demo", "bastion")).ShouldSucceed();

    private static async Task PrepareAsync(Stage stage)
    {
        await stage.BootstrapAsync();
        await StoreKeyAsync(stage);
    }

    private static Task<Ended> ApplyAsync(Stage stage, string address)
    {
        var access = address.Length == 0 ? "" : $"\naccess: {{bastion: {BastionAt(address)} }}";
        return stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: Small + access));
    }

    private static async Task<List<string>> NetworksAsync(Stage stage, int port)
    {
        using var cloud = stage.Cloud();
        var groups = await Task.WhenAll((await cloud.SecurityGroups.ListAsync()).Select(group => cloud.SecurityGroups.GetAsync(group.Id)));
        return [.. groups.SelectMany(group => group.Rules).Where(rule => rule.StartPort == port).Select(rule => rule.Network).OfType<string>().Distinct()];
    }
}
