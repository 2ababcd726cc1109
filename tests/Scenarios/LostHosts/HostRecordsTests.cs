using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Runtime.Definitions;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Scenarios.Simulation;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.LostHosts;

public sealed class HostRecordsTests
{
    private const string Fetch = "backup demo --fetch https://sos-ch-gva-2.exo.io/copies/rehearsal";

    private const string Small = """
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        backup: {bucket: copies}
        """;

    private const string Users = """
        triggers: [{name: dump, workflow: chore, cron: '0 3 * * *'}]
        hooks: [{name: pager, before: chore}]
        """;

    [Fact]
    public async Task A_fetch_brings_back_what_was_changed_since_the_last_backup()
    {
        await using var stage = new Stage();
        await BuildAsync(stage, Users);
        var edited = Simulating.Shipped("cluster-health");
        edited["description"] = "Ours";
        await ApplyAsync(stage, edited);
        await stage.SucceedAsync("schedules pause dump@demo");
        await stage.SucceedAsync("schedules pause os-maintenance");
        await stage.SucceedAsync("keys add alerts --workflow chore");
        await stage.SucceedAsync("keys add boss --role admin");
        await AddChannelAsync(stage);
        (await stage.PipeAsync("value", "secrets", "set", "demo", "token")).ShouldSucceed();
        Lose(stage);

        var fetched = await stage.SucceedAsync(Fetch);

        fetched.Texts("restored").ShouldBe(
        [
            "secret 'token'", "the pause of schedule 'dump@demo'", "channel 'ops'",
            "the pause of schedule 'os-maintenance'", "workflow 'chore'", "workflow 'cluster-health'", "webhook key 'alerts'",
        ]);
        (await stage.SucceedAsync("secrets list demo")).Output.ShouldContain("token");
        (await stage.SucceedAsync("keys")).Output.ShouldNotContain("boss");
        await stage.SucceedAsync("run chore demo");
        (await DescriptionAsync(stage, "cluster-health")).ShouldBe("Ours");
        var again = await stage.SucceedAsync(Fetch);
        again.Texts("restored").Concat(again.Texts("notes")).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_fetch_keeps_the_workflows_and_channels_that_were_made_here()
    {
        await using var stage = new Stage();
        await BuildAsync(stage);
        await AddChannelAsync(stage);
        Lose(stage);
        await ApplyAsync(stage, Chore("Made here"));
        await AddChannelAsync(stage);

        var fetched = await stage.SucceedAsync(Fetch);

        fetched.Texts("restored").ShouldBeEmpty();
        fetched.Summary["notes"].ShouldMatch("(?s)its own channel.*its own workflow");
        (await DescriptionAsync(stage, "chore")).ShouldBe("Made here");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_older_database_does_not_replace_a_workflow_in_the_bucket_and_gets_it_back()
    {
        await using var stage = new Stage();
        await BuildAsync(stage);
        var old = Files(stage).ToDictionary(file => file, File.ReadAllBytes);
        await ApplyAsync(stage, Chore("Second"));
        Lose(stage);
        foreach (var (file, content) in old)
            await File.WriteAllBytesAsync(file, content, Flows.Token);

        await AddChannelAsync(stage);
        var fetched = await stage.SucceedAsync(Fetch);

        fetched.Texts("restored").ShouldBe(["workflow 'chore'"]);
        (await DescriptionAsync(stage, "chore")).ShouldBe("Second");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Status_and_doctor_name_the_missing_workflow_of_a_trigger_and_a_hook()
    {
        await using var stage = new Stage();
        await BuildAsync(stage, Users);
        (await stage.SucceedAsync("status demo")).Output.ShouldNotContain("is not published");
        await using (var records = stage.Records)
            await records.Definitions.RetractAsync("chore", Flows.Token);

        foreach (var command in (string[])["status", "doctor"])
            (await stage.RunAsync(command, "demo")).Output.ShouldMatch("chore.* is not published.*dump.*pager");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_fetch_brings_back_embedded_workflows_and_retractions()
    {
        await using var stage = new Stage();
        await BuildAsync(stage);
        await using (var records = stage.Records)
            await records.Definitions.RetractAsync("etcd-compaction", Flows.Token);

        var (part, whole) = (Chore("Part"), Chore("Whole"));
        (part["definitionId"], part["name"]) = ("part", "Part");
        part["options"] = new JsonObject { ["usableAsActivity"] = true };
        whole["root"] = JsonNode.Parse("""{"id": "Call", "type": "Part", "workflowDefinitionId": "part"}""");
        await ApplyAsync(stage, part);
        await ApplyAsync(stage, whole);
        Lose(stage);

        var fetched = await stage.SucceedAsync(Fetch);

        fetched.Texts("restored").ShouldBe(
            ["workflow 'chore'", "workflow 'part'", "the retraction of workflow 'etcd-compaction'"]);
        await stage.SucceedAsync("run chore demo");
        (await DescriptionAsync(stage, "etcd-compaction")).ShouldBeNull();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_fetch_revives_nothing_that_was_removed_while_the_cloud_was_away()
    {
        await using var stage = new Stage();
        await BuildAsync(stage);
        await stage.SucceedAsync("keys add leaked --workflow chore");
        await stage.SucceedAsync("schedules pause os-maintenance");

        stage.Network.UnreachablePaths.Add("/ch-gva-2/v2/");
        await stage.SucceedAsync("keys remove leaked");
        await stage.SucceedAsync("schedules resume os-maintenance");
        stage.Network.UnreachablePaths.Clear();

        (await stage.SucceedAsync(Fetch)).Texts("restored").ShouldBeEmpty();
        (await stage.SucceedAsync("keys")).Output.ShouldNotContain("leaked");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_fetch_cancels_no_run_that_raises_the_generation_meanwhile()
    {
        await using var stage = new Stage();
        await BuildAsync(stage);
        var remote = await stage.ServeAsync(Flows.Token, role: "admin");
        var reading = stage.DelayNextAsync(HttpMethod.Get, "/ch-gva-2/v2/anti-affinity-group", TimeSpan.FromSeconds(8));

        var fetching = remote.RunAsync(Fetch.Split(' '));
        await reading;
        var adding = remote.RunAsync("worker-add", "demo", "--workers", "2");

        (await fetching).ShouldSucceed().Texts("cancelled").ShouldBeEmpty();
        (await adding).ShouldSucceed();
    }

    private static async Task BuildAsync(Stage stage, string more = "")
    {
        await ApplyAsync(stage, Chore("First"));
        var spec = stage.Spec(more: $"{Small}\n{more}");
        await stage.SucceedAsync($"bootstrap demo --spec {spec}");
        await stage.SucceedAsync("backup demo");
    }

    private static JsonNode Chore(string description) => JsonNode.Parse($$"""
        {"definitionId": "chore", "description": "{{description}}",
         "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{"id": "End", "type": "Elsa.End"}]} }
        """)!;

    private static async Task ApplyAsync(Stage stage, JsonNode workflow)
    {
        var folder = Directory.CreateDirectory($"{stage.Write("")}.d").FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "one.json"), workflow.ToJsonString(), Flows.Token);
        await stage.SucceedAsync($"workflows apply {folder} --overwrite");
    }

    private static async Task AddChannelAsync(Stage stage)
    {
        var address = stage.Listen(_ => Task.CompletedTask);
        (await stage.PipeAsync(address, "notifications", "add", "ops", "--kind", "webhook")).ShouldSucceed();
    }

    private static async Task<string?> DescriptionAsync(Stage stage, string workflow)
    {
        await using var records = stage.Records;
        return (await records.Definitions.FindAsync(workflow, VersionOptions.Published, Flows.Token))?.Description;
    }

    private static string[] Files(Stage stage) => Directory.GetFiles(stage.Data, "masterplan.db*");

    private static void Lose(Stage stage) => Array.ForEach(Files(stage), File.Delete);
}
