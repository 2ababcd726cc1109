using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.Commands;

public sealed class CommandLineTests
{
    private const string SafeBackup = """
        {"definitionId": "7c1f", "name": "Safe backup",
         "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Count", "type": "Int32"}],
         "root": {"id": "all", "type": "Elsa.Sequence", "version": 1, "activities": [
           {"id": "Pause", "type": "Elsa.Delay", "version": 1, "timeSpan": {"typeName": "TimeSpan", "expression": {"type": "Literal", "value": "01:00:00"}}},
           {"id": "Backup", "type": "Masterplan.BackupEtcd", "version": 1},
           {"id": "Copy", "type": "Masterplan.CopyBackups", "version": 1},
           {"id": "Say", "type": "Elsa.WriteLine", "version": 1,
            "text": {"typeName": "String", "expression": {"type": "JavaScript", "value": "'sum ' + (getInput('Count') + 1)"}}}]}}
        """;

    [Fact]
    public async Task An_own_workflow_is_started_by_its_name_with_typed_inputs_and_is_rejoined()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using (var records = stage.Records)
        {
            const string Prod = """ "cluster": {"typeName": "String", "expression": {"type": "Literal", "value": "prod"}},""";
            var pinned = SafeBackup.Replace("7c1f", "pinned").Replace("Safe backup", "Pinned").Replace("\"Copy\",", $"\"Copy\",{Prod}");
            await records.Definitions.ImportAsync(SafeBackup, TestContext.Current.CancellationToken);
            await records.Definitions.ImportAsync(pinned, TestContext.Current.CancellationToken);
        }

        (await stage.RunAsync("run", "pinned", "demo")).ShouldExitWith(2).Errors.ShouldContain("names cluster 'prod'");
        (await stage.RunAsync("run", "Save backup", "demo")).ShouldExitWith(2).Errors.ShouldContain("'Safe backup'");
        (await stage.RunAsync("run", "cluster-teardown", "demo")).ShouldExitWith(2).Errors.ShouldContain("help teardown");
        (await stage.RunAsync("run", "backup", "demo")).ShouldExitWith(2).Errors.ShouldContain("help backup");
        (await stage.RunAsync("run", "node-remove", "demo")).ShouldExitWith(2);
        (await stage.RunAsync("run", "7c1f", "other")).ShouldExitWith(2).Errors.ShouldContain("No such cluster");
        (await stage.RunAsync("run", "7c1f", "demo", "--input", "count=many", "--input", "Cluster=other")).ShouldExitWith(2)
            .Errors.ShouldMatch("(?s)count: 'many' is not a whole number.*Cluster: There is no such input");

        string[] command = ["run", "safe backup", "demo", "--input", "count=2"];
        using var first = stage.Start(command);
        var id = (await first.NextAsync(line => line["activity"] == "Pause")).ShouldNotBeNull()["run"];
        first.Stop();
        await first.EndAsync();
        var ended = (await stage.RunAsync(command)).ShouldSucceed();

        ended.Run.ShouldBe(id);
        Skipped(ended).ShouldBe(["Copy"]);
        (await stage.RunAsync("runs", "show", id)).Output.ShouldContain("sum 3");
        (await stage.RunAsync("runs", "--cluster", "demo")).Output.ShouldContain(id);
    }

    [Fact]
    public async Task Steps_without_work_are_skipped_and_the_estimate_follows_the_work()
    {
        await using var stage = new Stage();
        var ofNew = await SecondsAsync(stage.Spec(workers: 3));
        var built = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 3))).ShouldSucceed();
        var repeated = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();

        string[] working = ["Configure", "EnsureTemplate", "IssueCertificates", "PodNetwork"];
        Skipped(built).Intersect(working).ShouldBeEmpty();
        working.ShouldBeSubsetOf(Skipped(repeated));
        Skipped(repeated).ShouldNotContain("NodesReady");

        var larger = stage.Write("masters: {count: 1}\nworkers: {count: 3, instanceType: standard.huge}");
        (ofNew, await SecondsAsync(stage.Spec(workers: 5)), await SecondsAsync(larger)).ShouldBe(("292", "90", "360"));

        async Task<string> SecondsAsync(string spec) => (await stage.RunAsync("plan", "demo", "--spec", spec)).ShouldSucceed().Summary["waitChainSeconds"];
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_patch_reports_its_version_and_changes_and_a_plan_names_what_it_cannot_do()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var patched = (await stage.RunAsync("patch", "demo", "--to", Meeting.Patch)).ShouldSucceed().Summary;

        patched["changes"].ShouldNotBe("0");
        patched["next"].ShouldContain(Meeting.Patch);
        (await stage.RunAsync("plan", "demo", "--spec", stage.Spec(workers: 0))).ShouldSucceed().Summary["losses"].ShouldContain("demo-worker-1");
        var service = "{apiVersion: v1, kind: Service, metadata: {name: shell, namespace: default}, spec: {type: LoadBalancer, selector: {a: b}, ports: [{port: 22}]}}";
        (await stage.KubectlAsync("apply", "-f", stage.Write($"---\n{service}"))).ShouldSucceed();
        (await stage.RunAsync("plan", "demo")).ShouldSucceed().Texts("warnings").ShouldContain(text => text.Contains("'default/shell' gets no address"));
    }

    private static List<string> Skipped(Ended run) =>
        [.. run.Lines.Where(line => bool.TryParse(line["skipped"], out var skipped) && skipped).Select(line => line["activity"])];
}
