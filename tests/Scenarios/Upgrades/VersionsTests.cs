using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Upgrades;

[Trait("Needs", "system")]
public sealed class VersionsTests
{
    [Fact]
    public async Task The_newest_versions_work_together()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(more: "kubernetes: { version: v1.37.4 }\netcd: { version: v3.7.4 }\naddOns: { ingress: none, volumes: false }");
        await stage.BootstrapAsync(spec);
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.38.0")).ShouldSucceed();
        (await stage.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}")).ShouldSucceed().Output.ShouldBe("v1.38.0 v1.38.0");
        (await stage.RunAsync("plan", "demo")).ShouldSucceed().Summary["version"].ShouldBe("v1.38.0");
        await using var node = await stage.DoorAsync("demo-worker-1");
        (await node.RunAsync(new("ls", "/opt/masterplan"))).Output.ShouldNotContain("kubelet", customMessage: "The prepared download was not used.");
    }
}
