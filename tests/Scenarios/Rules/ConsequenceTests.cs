using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

public sealed class ConsequenceTests
{
    [Theory]
    [Trait("Length", "long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_undelete_says_whether_a_load_balancer_gets_a_new_address(bool isReleased)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync("create namespace shop");
        await stage.KubectlSucceedsAsync("create service loadbalancer mqtt --tcp=1883 -n shop");
        await stage.SucceedAsync("bootstrap demo");
        var address = await Applications.ReadAsync(stage, "service mqtt -n shop", "status.loadBalancer.ingress[0].ip");
        await stage.BackUpAsync();
        await stage.KubectlSucceedsAsync("delete namespace shop");
        if (isReleased)
            await stage.SucceedAsync("bootstrap demo");

        var plan = await stage.SucceedAsync("undelete demo --namespace shop --dry-run");
        var run = await stage.SucceedAsync("undelete demo --namespace shop");

        address.ShouldNotBeEmpty();
        foreach (var ended in (Ended[])[plan, run])
            ended.Part("warnings").Exists(warning => warning.Contains($"shop/mqtt gets a new public address instead of {address}")).ShouldBe(isReleased, $"{ended}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_remedy_for_a_deleted_Node_object_is_not_refused()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var objects = (await stage.ApiClusterAsync()).Objects;
        using var running = stage.Start("upgrade", "demo", "--to", Meeting.Patch);
        await running.NextAsync(line => line["node"] == "demo-master-1" && line["activity"] == "Turn.Workloads");
        objects.Delete("nodes", objects.Find("nodes", "", "demo-worker-1")!);

        var suspended = (await running.EndAsync()).ShouldExitWith(3);

        suspended.Incidents.ShouldHaveSingleItem().ShouldContain("is not registered");
        var remedy = suspended.Summary.Json.GetProperty("incidents")[0].GetProperty("remedies")[0].GetProperty("commands");
        foreach (var command in remedy.EnumerateArray())
            (await stage.RunAsync(command.EnumerateArray().Select(word => $"{word}"))).ExitCode.ShouldBeOneOf(0, 14);
        objects.Find("nodes", "", "demo-worker-1").ShouldNotBeNull();
    }
}
