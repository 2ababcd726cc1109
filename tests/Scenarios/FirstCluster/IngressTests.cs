using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class IngressTests
{
    private const string Stable = "ingress: traefik, ingressElasticIp: true";

    [Fact]
    [Trait("Needs", "system")]
    public async Task The_address_outlives_every_worker_and_is_released_on_request()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.SucceedAsPlannedAsync(Bootstrap(stage, Stable));
        await stage.ShouldHaveNothingToDoAsync();
        var address = (await stage.SucceedAsync("status demo")).Summary["ingressAddress"];

        var plan = await stage.SucceedAsPlannedAsync(Bootstrap(stage, Stable, disk: 60));
        await stage.SucceedAsPlannedAsync("worker-add demo --workers 3");
        var removal = await stage.ChangesAsync((await stage.SucceedAsync("worker-remove demo --workers 2")).Run);

        plan.Steps.Count(step => step.What.StartsWith("Detaching the elastic IP", StringComparison.Ordinal)).ShouldBe(3);
        string.Join('\n', removal).ShouldMatch("(?s)Detaching the elastic IP.*Deleting instance");
        (await stage.SucceedAsync("doctor demo")).Output.ShouldContain($"{address} is attached to every public worker");
        (await stage.SucceedAsPlannedAsync(Bootstrap(stage, "ingress: none", disk: 60))).Losses.ShouldHaveSingleItem().ShouldContain(address);
        await stage.KubectlSucceedsAsync("get crd httproutes.gateway.networking.k8s.io");

        await stage.SucceedAsync(Bootstrap(stage, Stable, disk: 60));
        await stage.SucceedAsPlannedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_worker_answers_at_the_address_for_as_long_as_the_cluster_has_it()
    {
        await using var stage = new Stage();
        await stage.SucceedAsPlannedAsync(Bootstrap(stage, Stable));
        var address = (await stage.SucceedAsync("status demo")).Summary["ingressAddress"];
        var worker = await stage.MachineAsync("demo-worker-1");
        const string ReachedTraefik = "returned error: 404";

        (await RequestAsync()).ShouldContain(ReachedTraefik);
        await RunAsync("systemctl", "stop", "masterplan-ingress-address.service");
        (await RequestAsync()).ShouldContain("Failed to connect");
        await stage.SucceedAsync("bootstrap demo");
        (await RequestAsync()).ShouldContain(ReachedTraefik);

        await stage.SucceedAsPlannedAsync(Bootstrap(stage, "ingress: traefik"));
        worker.Network.LoopbackAddress.ShouldBeEmpty();
        await stage.ShouldHaveNothingToDoAsync();

        Task<string> RequestAsync() => RunAsync("curl", "--header", "Host: shop", "--url", $"http://{address}/");

        async Task<string> RunAsync(params string[] command)
        {
            await using var door = await stage.DoorAsync("demo-worker-1");
            return (await door.RunAsync(new(command), TestContext.Current.CancellationToken)).Error;
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_ports_and_the_default_class_follow_the_active_controller()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await MoveAsync("nginx", "traefik");
        var ingress = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: shop}\nspec: {rules: [{host: shop}]}";
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(ingress)}");

        (await MoveAsync("traefik", "nginx")).ShouldHaveSingleItem().ShouldContain("default/shop");
        await MoveAsync("nginx", "traefik");
        await MoveAsync("traefik", "none");
        await MoveAsync("nginx", "none");

        async Task<IReadOnlyList<string>> MoveAsync(string active, string standby)
        {
            var plan = await stage.SucceedAsPlannedAsync(Bootstrap(stage, $"ingress: {active}, standbyIngress: {standby}, ingressElasticIp: true"));
            await stage.ShouldHaveNothingToDoAsync();
            (await stage.KubectlAsync("get", "services", "-A")).Lines.Single(line => line.Text.Contains("NodePort")).Text.ShouldContain(active);
            var classes = (await stage.KubectlAsync("get", "ingressclasses", "-o", "jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations};{end}")).Output;
            classes.Split(';').Single(one => one.Contains("true")).ShouldStartWith(active);
            return plan.Losses;
        }
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_password_that_traefik_would_ignore_is_a_loss_that_needs_consent()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var ingress = stage.Write("""
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata:
              name: admin
              annotations: {nginx.org/basic-auth-secret: sesame, nginx.org/proxy-read-timeout: 5m, team: a}
            spec: {ingressClassName: traefik, rules: [{host: admin}]}
            """);
        await stage.KubectlSucceedsAsync($"apply -f {ingress}");
        var move = Bootstrap(stage, "ingress: traefik");

        var plan = await stage.SucceedAsync($"{move} --dry-run");

        plan.Summary["losses"].ShouldMatch("default/admin.*nginx.org/basic-auth-secret");
        plan.Summary["warnings"].ShouldContain("nginx.org/proxy-read-timeout");
        plan.Output.ShouldNotContain("sesame");
        (await stage.RefuseAsync(move.Replace("bootstrap", "apply"))).ShouldContain("basic-auth-secret");
    }

    [Fact]
    public async Task Contradicting_fields_are_refused_together()
    {
        await using var stage = new Stage();
        var file = stage.Write("addOns: {standbyIngress: traefik, ingressElasticIp: true}\naccess: {ingressCidrs: [203.0.113.0/24]}");

        (await stage.RefuseAsync($"plan demo --spec {file}")).ShouldMatch("(?s)addOns.standbyIngress.*addOns.ingressElasticIp");
    }

    private static string Bootstrap(Stage stage, string ingress, int disk = 100) => "bootstrap demo --spec " + stage.Write($$"""
        masters: {count: 1}
        workers: {count: 2, diskGib: {{disk}} }
        maintenance: {maxSurge: 1}
        addOns: {coreDns: false, metricsServer: false, volumes: false, networkPolicies: false, {{ingress}} }
        """);
}
