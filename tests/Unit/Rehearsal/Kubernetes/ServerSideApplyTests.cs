using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Patches;

namespace Masterplan.Rehearsal.Tests.Kubernetes;

public sealed class ServerSideApplyTests
{
    [Fact]
    public void Item_that_is_no_longer_applied_leaves_its_list()
    {
        var live = Apply([], """[{"name": "tmp", "emptyDir": {}}, {"name": "tls", "secret": {"secretName": "a"}}]""");

        var result = Apply(live, """[{"name": "tls", "secret": {"secretName": "a"}}]""");

        result["spec"]!["volumes"]!.ToJsonString().ShouldBe("""[{"name":"tls","secret":{"secretName":"a"}}]""");
    }

    private static JsonObject Apply(JsonObject live, string volumes)
    {
        var applied = new JsonObject { ["spec"] = new JsonObject { ["volumes"] = JsonNode.Parse(volumes) } };
        return ServerSideApply.Apply(Catalogue.Of("pods"), live, applied, "masterplan", "", force: true, DateTimeOffset.UnixEpoch);
    }
}
