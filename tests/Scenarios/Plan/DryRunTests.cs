using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Plan;

public sealed class DryRunTests
{
    private const string BarePod = """
        apiVersion: v1
        kind: Pod
        metadata: { name: bare }
        spec: { nodeName: demo-worker-1, containers: [{ name: app, image: app }] }
        """;

    private const string Loss = "Pod 'default/bare' on 'demo-worker-1' has no controller, so nothing starts it again.";

    private static readonly string[] Commands =
    [
        "worker-add demo --workers 3",
        "worker-remove demo --node demo-worker-2",
        "master-replace demo demo-master-2",
        "worker-replace demo demo-worker-1",
        "backup demo",
        "backup demo --verify",
        "health demo",
        "compact demo",
        "certificates demo --renew --all",
        "certificates demo --rotate-encryption-key",
        "maintenance demo --now",
        "drain-cleanup demo",
        $"upgrade demo --to {Meeting.Minor} --rehearse",
        $"patch demo --to {Meeting.Patch}",
        $"upgrade demo --to {Meeting.Minor} --soak 10m",
        "rollback demo",
        "backup demo",
        "restore demo",
        "master-remove demo --masters 1",
        "bootstrap demo",
        "recover demo",
        "undelete demo --namespace default",
        "rotate demo",
        "unprotect demo",
        "teardown demo",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Every_operation_runs_as_its_dry_run_says()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(3, 2, "maintenance: { maxSurge: 1 }");
        await stage.BootstrapAsync(spec);
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        var (planned, differences) = (new List<string>(), new List<string>());

        foreach (var command in Commands)
        {
            await stage.UntilAsync(async () => (await stage.RunAsync("health", "demo")).ExitCode == 0);
            var before = await StateAsync(stage);
            var plan = await DryRunAsync(stage, command);
            var after = await StateAsync(stage);
            after.Except(before).Concat(before.Except(after)).ShouldBeEmpty(command);
            plan.Unreached.Concat(plan.Obstacles).Concat(plan.NotPreviewed).ShouldBeEmpty(command);

            var run = (await stage.RunAsync(command.Split(' '))).ShouldSucceed();
            var changing = plan.Workflow == "cluster-patch" ? await LastUpgradeAsync(stage) : run.Run;
            planned.Add(plan.Workflow);
            differences.AddRange(PlanComparison.Differences(plan, await stage.ChangesAsync(changing)).Select(one => $"{command}: {one}"));
        }

        string.Join('\n', differences).ShouldBeEmpty();

        // ApplyTests compares the plans of an apply.
        planned.Distinct().ShouldBe(Operation.Ids.Except(["cluster-apply"]), ignoreOrder: true);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_plan_names_the_cordon_that_no_run_claims()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("cordon", "demo-master-1", "demo-worker-1")).ShouldSucceed();
        (await stage.KubectlAsync("annotate", "node", "demo-worker-1", "masterplan/cordoned-by=ended")).ShouldSucceed();

        var plan = (await stage.RunAsync("plan", "demo")).ShouldSucceed();
        var run = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Run;

        plan.Steps().ShouldBe(["api: Uncordoning node 'demo-worker-1'"]);
        (await stage.ChangesAsync(run)).ShouldBe(plan.Steps());
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_plan_deletes_no_node_object_that_is_missing()
    {
        const string Command = "worker-remove demo --node demo-worker-2";
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var portal = new Portal(stage);
        await portal.PowerOffAsync("demo-worker-2");
        (await stage.KubectlAsync("delete", "node", "demo-worker-2")).ShouldSucceed();

        var plan = await DryRunAsync(stage, Command);
        var run = (await stage.RunAsync(Command.Split(' '))).ShouldSucceed().Run;

        plan.Steps.ShouldContain(step => step.What == "Deleting instance 'demo-worker-2'");
        PlanComparison.Differences(plan, await stage.ChangesAsync(run)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Rollback_and_approval_name_the_pod_that_a_drain_destroys()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(BarePod))).ShouldSucceed();

        (await DryRunAsync(stage, "rollback demo")).Losses.ShouldBe([Loss]);

        await stage.SoakAsync(Meeting.Minor, "--soak", "1h", "--approval");
        stage.Pass(TimeSpan.FromDays(3));
        var remote = await stage.ServeAsync(Token);
        await stage.UntilAsync(async () => (await remote.RunAsync("approvals")).Lines.Count > 0);
        (await remote.RunAsync("approvals")).Texts("consequences").ShouldBe([Loss]);
        await remote.StopAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_approval_names_only_the_losses_that_follow_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.KubectlAsync("apply", "-f", stage.Write(BarePod))).ShouldSucceed();
        await EditAsync(stage, "etcd-compaction", "CompactKubernetes",
            Step("Ask", "Masterplan.WaitForApproval", ("subject", "Drain it")), "Done",
            Step("Drain", "Masterplan.DrainNode", ("node", "demo-worker-1")));
        await EditAsync(stage, "etcd-compaction", "CompactKubernetes",
            Step("Delete", "Masterplan.DeleteInstance", ("node", "demo-worker-2")), "Done",
            Step("Launch", "Masterplan.LaunchCoreOsNode", ("node", "demo-worker-2")));
        (await DryRunAsync(stage, "compact demo")).Losses.Count.ShouldBe(2);

        using var compact = stage.Start("compact", "demo", "--yes");
        (await compact.NextAsync(line => line["message"].Contains("approvals approve"))).ShouldNotBeNull();

        (await stage.RunAsync("approvals")).Texts("consequences").ShouldBe([Loss]);
        compact.Stop();
        await compact.EndAsync();
    }

    [Fact]
    public async Task An_approval_shows_the_plan_of_the_version_that_runs()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await EditAsync(stage, "etcd-compaction", "CompactKubernetes",
            Step("Wait", "Elsa.Delay", ("timeSpan", "00:01:00")), "Done",
            Step("Ask", "Masterplan.WaitForApproval", ("subject", "Continue")));
        await Apply.DurableApplyTests.StartAndKillAsync(stage.Start("compact", "demo"));
        await EditAsync(stage, "etcd-compaction", "Ask",
            Step("Delete", "Masterplan.DeleteInstance", ("node", "demo-worker-1")), "Done",
            Step("Launch", "Masterplan.LaunchCoreOsNode", ("node", "demo-worker-1")));

        using var compact = stage.Start("compact", "demo");
        (await compact.NextAsync(line => line["message"].Contains("approvals approve"))).ShouldNotBeNull();

        (await stage.RunAsync("approvals")).Texts("consequences").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_plan_follows_an_edited_workflow_and_sends_no_request()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var requests = 0;
        var address = stage.Answer(() =>
        {
            requests++;
            return 200;
        });
        await EditAsync(stage, "bootstrap-finish", "PublishServices",
            Step("Ask", "Elsa.FlowSendHttpRequest", ("url", address)), "200",
            Step("Drain", "Masterplan.DrainNode", ("node", "demo-worker-1")));

        var plan = (await stage.RunAsync("plan", "demo")).ShouldSucceed();

        plan.Texts("notPreviewed").ShouldHaveSingleItem().ShouldEndWith("(Elsa.FlowSendHttpRequest) of 'bootstrap-finish'");
        plan.Steps().ShouldBe(["api: Cordoning node 'demo-worker-1'"]);
        requests.ShouldBe(0);
    }

    [Fact]
    public async Task A_plan_names_a_required_input_that_is_blank()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await EditAsync(stage, "bootstrap-finish", "PublishServices",
            Step("Forget", "Masterplan.DeleteNodeObject", ("node", " ")), "Done",
            Step("Drain", "Masterplan.DrainNode", ("node", "demo-worker-1")));

        var plan = await stage.RunAsync("plan", "demo");

        plan.Texts("obstacles").ShouldHaveSingleItem().ShouldContain("The required input 'Node' is empty");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_dry_run_refuses_what_a_start_refuses_and_names_what_would_stop_the_run()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.39.0", "--soak", "soon", "--dry-run")).ShouldExitWith(2)
            .Errors.ShouldContain("soon");
        (await stage.RunAsync("backup", "demo", "--fetch", "https://example.org/bucket", "--dry-run")).ShouldExitWith(2)
            .Errors.ShouldContain("--fetch does not go with --dry-run");

        await stage.GuardAsync("demo-worker-1");
        var plan = (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch, "--dry-run")).ShouldExitWith(18);

        plan.Texts("obstacles").ShouldHaveSingleItem().ShouldContain("may not leave 'demo-worker-1'");
    }

    private static async Task<RunPreview> DryRunAsync(Stage stage, string command) =>
        (await stage.RunAsync([.. command.Split(' '), "--dry-run"])).ShouldSucceed().Summary.Json.Deserialize<RunPreview>(JsonSerializerOptions.Web)!;

    private static async Task<string> LastUpgradeAsync(Stage stage) =>
        (await stage.RunAsync("runs")).Lines.First(line => line["definition"] == "cluster-upgrade")["id"];

    /// <summary>The requests that changed the rehearsal, and everything that the data folder says about the cluster.</summary>
    private static async Task<List<string>> StateAsync(Stage stage)
    {
        await using var database = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={Directory.GetFiles(stage.Data, "*.db").Single()};Pooling=False");
        await database.OpenAsync(Token);
        var rows = new List<string> { $"{(await stage.MutationsAsync()).Count}" };
        foreach (var table in (string[])["Clusters", "Nodes", "Ledger", "Documents", "Claims", "Secrets", "Changes", "Backups", "Instances"])
        {
            await using var command = database.CreateCommand();
            command.CommandText = $"SELECT * FROM {table}";
            await using var reader = await command.ExecuteReaderAsync(Token);
            while (await reader.ReadAsync(Token))
                rows.Add(JsonSerializer.Serialize(Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        }

        // The audit log notes the dry run itself.
        return rows.FindAll(row => !row.StartsWith("[\"audit\"", StringComparison.Ordinal));
    }

    private static JsonObject Step(string id, string type, (string Name, string Value) input) => new()
    {
        ["id"] = id,
        ["type"] = type,
        ["version"] = 1,
        [input.Name] = new JsonObject { ["typeName"] = "String", ["expression"] = new JsonObject { ["type"] = "Literal", ["value"] = input.Value } },
    };

    private static async Task EditAsync(Stage stage, string workflow, string after, JsonObject first, string outcome, JsonObject second)
    {
        await using var records = stage.Records;
        var document = (await records.Definitions.FindAsync(workflow, cancellationToken: Token))!.Document;
        var (steps, connections) = (document["root"]!["activities"]!.AsArray(), document["root"]!["connections"]!.AsArray());
        var old = connections.Single(one => (string?)one!["source"]!["activity"] == after)!;
        connections.Add(Connection(after, "Done", $"{first["id"]}"));
        connections.Add(Connection($"{first["id"]}", outcome, $"{second["id"]}"));
        old["source"]!["activity"] = $"{second["id"]}";
        steps.Add(first);
        steps.Add(second);
        await records.Definitions.ImportAsync(document.ToJsonString(), Token);

        static JsonObject Connection(string source, string port, string target) => new()
        {
            ["source"] = new JsonObject { ["activity"] = source, ["port"] = port },
            ["target"] = new JsonObject { ["activity"] = target, ["port"] = "In" },
        };
    }
}
