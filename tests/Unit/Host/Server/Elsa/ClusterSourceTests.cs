using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Elsa;

public sealed class ClusterSourceTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Refusal = "The step 'Nightly backup' can never get a cluster.";

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public async Task A_step_that_can_never_get_a_cluster_is_refused_by_its_name_and_its_draft_is_saved(string? cluster)
    {
        var model = Model($"lost{cluster?.Length}", Backup(cluster));

        (await SaveAsync(model, publishes: true)).ShouldNotBeNull().ShouldContain(Refusal);
        (await SaveAsync(model, publishes: false)).ShouldBeNull();
    }

    [Theory]
    [InlineData("Cluster")]
    [InlineData("Run")]
    public async Task An_input_of_the_workflow_gives_the_cluster(string input)
    {
        var model = Model($"with{input}", Backup(cluster: null));
        model["inputs"] = new JsonArray(new JsonObject { ["name"] = input, ["type"] = "String" });
        (await SaveAsync(model, publishes: true)).ShouldBeNull();
    }

    [Theory]
    [InlineData("Literal")]
    [InlineData("JavaScript")]
    public async Task The_step_may_name_its_cluster(string syntax) =>
        (await SaveAsync(Model($"named{syntax}", Backup("demo", syntax)), publishes: true)).ShouldBeNull();

    [Fact]
    public async Task A_workflow_that_is_used_as_an_activity_is_checked_where_it_is_used()
    {
        var part = Model("Part", Backup(cluster: null));
        part["options"] = new JsonObject { ["usableAsActivity"] = true };
        (await SaveAsync(part, publishes: true)).ShouldBeNull();

        var whole = Model("whole", new JsonObject { ["id"] = "step", ["type"] = "Part" });
        (await SaveAsync(whole, publishes: true)).ShouldNotBeNull().ShouldContain(Refusal);
    }

    private static JsonObject Backup(string? cluster, string syntax = "Literal")
    {
        var metadata = new JsonObject { ["displayText"] = "Nightly backup" };
        var step = new JsonObject { ["id"] = "step", ["type"] = "Masterplan.BackupEtcd", ["metadata"] = metadata };
        var expression = new JsonObject { ["type"] = syntax, ["value"] = cluster };
        if (cluster is not null)
            step["cluster"] = new JsonObject { ["typeName"] = "String", ["expression"] = expression };
        return step;
    }

    private static JsonObject Model(string name, JsonObject step) => new()
    {
        ["definitionId"] = name,
        ["name"] = name,
        ["root"] = new JsonObject { ["id"] = "chart", ["type"] = "Elsa.Flowchart", ["activities"] = new JsonArray(step) },
    };

    /// <summary>Returns the refusal, or null.</summary>
    private async Task<string?> SaveAsync(JsonObject model, bool publishes)
    {
        var body = new JsonObject { ["publish"] = publishes, ["model"] = model.DeepClone() }.ToJsonString();
        var token = await shared.Server.TokenAsync(AccessRole.Admin);
        using var answer = await shared.Server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", body, token);
        if (answer.IsSuccessStatusCode)
            return null;
        var problem = JsonNode.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!;
        return string.Join(' ', problem["errors"]!.AsObject().SelectMany(error => error.Value!.AsArray()).Select(text => (string?)text));
    }
}
