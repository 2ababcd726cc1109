using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Elsa;

public sealed class DescriptorsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task Every_activation_strategy_that_is_enforced_is_offered() =>
        (await GetAsync("workflow-activation-strategies"))["items"]!.AsArray().Select(strategy => (string)strategy!["displayName"]!).ShouldBe(["Always", "Correlated singleton", "Correlation", "Singleton", "Singleton with queue", "Correlated singleton with queue"]);

    [Fact]
    public async Task A_step_of_a_cluster_offers_the_clusters_that_are_known_by_now()
    {
        const string Type = "Masterplan.WaitForNodesReady";
        Offered(await ClusterInputAsync(Type)).ShouldBeEmpty();
        await shared.Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", TestContext.Current.CancellationToken);
        var input = await ClusterInputAsync(Type);
        ((string)input["uiHint"]!, (bool)input["uiSpecifications"]!["Refresh"]!).ShouldBe(("dropdown", true));
        Offered(input).ShouldBe(["demo"]);

        using var answer = await shared.Server.SendAsync(HttpMethod.Post, $"/elsa/api/descriptors/activities/{Type}/options/Cluster", "{}", await shared.Server.TokenAsync(AccessRole.Viewer));
        var items = JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!["items"]!;
        // Studio asks again and again where an answer has it.
        items["Refresh"].ShouldBeNull();
        items["dropdown"]!["selectList"]!["items"]![0]!["value"]!.ToString().ShouldBe("demo");
        ((string)(await ClusterInputAsync("Masterplan.PlanCluster"))["uiHint"]!).ShouldBe("singleline");
        Offered(await ClusterInputAsync("Masterplan.RunOperation")).ShouldBe(["demo"]);
        (await GetAsync($"activities/{Type}/lists"))["clusters"]![0]!["pools"]!.ToJsonString().ShouldBe("""["worker"]""");
    }

    [Theory]
    [InlineData("Masterplan.WaitForApproval", "Cluster", "clusters")]
    [InlineData("Masterplan.RunOperation", "Operation", "operations")]
    [InlineData("Masterplan.ForEachNode", "Pool", "pools")]
    [InlineData("Masterplan.RunCommand", "Command", "secrets")]
    [InlineData("Elsa.FlowSendHttpRequest", "Authorization", "secrets")]
    [InlineData("Masterplan.SetPoolSize", "Pool", "pools")]
    [InlineData("Masterplan.Notify", "Message", "outputs")]
    public async Task A_field_names_its_list(string type, string label, string list) =>
        (await GetAsync($"activities/{type}/lists"))["fields"]![label]!["list"]!.ToString().ShouldBe(list);

    [Fact]
    public async Task A_status_code_shows_its_number_and_keeps_its_name_as_the_value()
    {
        var inputs = (await GetAsync("activities/Elsa.WriteHttpResponse"))["inputs"]!.AsArray();
        var status = inputs.Single(input => (string)input!["name"]! == "StatusCode")!;

        var items = status["uiSpecifications"]!["dropdown"]!["selectList"]!["items"]!.AsArray();

        items.Single(item => (string)item!["value"]! == "BadGateway")!["text"]!.ToString().ShouldBe("502 BadGateway");
    }

    private async Task<JsonNode> ClusterInputAsync(string type) =>
        (await GetAsync($"activities/{type}"))["inputs"]!.AsArray().Single(input => (string)input!["name"]! == "Cluster")!;

    private static IEnumerable<string> Offered(JsonNode input) => input["uiSpecifications"]!["dropdown"]!["selectList"]!["items"]!.AsArray().Select(item => (string)item!["value"]!);

    private async Task<JsonNode> GetAsync(string path)
    {
        using var answer = await shared.Server.SendAsync(HttpMethod.Get, $"/elsa/api/descriptors/{path}", token: await shared.Server.TokenAsync(AccessRole.Viewer));
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!;
    }
}
