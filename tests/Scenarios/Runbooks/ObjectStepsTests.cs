using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class ObjectStepsTests
{
    private const string Web = """
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: ${input:Text}
          labels: {size: "${input:Count}"}
        spec:
          replicas: ${input:Count}
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: nginx}]}
        """;

    [Fact]
    public async Task Objects_are_applied_awaited_and_deleted_and_a_failed_job_suspends()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage,
            Step("ApplyObjects", new { manifest = Web }),
            Step("ApplyObjects", new { manifest = Web }),
            Step("WaitForCondition", new { kind = "deploy", objectName = "web", condition = "rollout" }),
            Step("DeleteObjects", new { kind = "pods", label = "app=web" }),
            Step("DeleteObjects", new { kind = "deployments.apps", objectName = "missing" }),
            Step("RunJob", new { image = "busybox", command = Words("true") }),
            Step("RunJob", new { image = "busybox", command = Words("false") }));

        (await stage.RunAsync(Run)).ShouldExitWith(2).ToString().ShouldContain("Count: It is missing");
        var ended = (await stage.RunAsync([.. Run, "--input", "Text=web", "--input", "Count=1"])).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("exit code 1");
        (await stage.ChangesAsync(ended.Run)).Select(change => change.Split(' ')[1]).ShouldBe(["Applying", "Deleting", "Running", "Running"]);
        ended.Lines.Where(line => line["skipped"] == "True").Select(line => line["step"]).ShouldBe(["Apply objects", "Delete objects"]);
    }

    [Fact]
    public async Task Null_removes_the_field_that_another_step_has_set()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage,
            Step("ApplyObjects", new { manifest = Web.Replace("spec: {containers", "spec: {nodeSelector: {disk: none}, containers") }),
            Remove(),
            Remove(),
            Step("WaitForCondition", new { kind = "deploy", objectName = "web", condition = "rollout" }));

        var ended = (await stage.RunAsync([.. Run, "--input", "Text=web", "--input", "Count=1"])).ShouldSucceed();

        (await stage.ChangesAsync(ended.Run)).Count.ShouldBe(2);

        static JsonObject Remove() => Step("ApplyObjects", new
        {
            manifest = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {nodeSelector: {disk: null}}}}}",
            removeNullFields = true,
        });
    }

    [Fact]
    public async Task Jobs_of_steps_and_checks_end_with_their_own_container_beside_an_injected_sidecar()
    {
        const string Meshed = "{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {istio-injection: enabled}}}";
        const string Checks = "health: {jobs: [{name: good, image: a, command: ['true']}, {name: bad, image: a, command: ['false']}]}";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", Applications.Spec(stage, Checks))).ShouldSucceed();
        await PublishAsync(
            stage,
            Step("ApplyObjects", new { manifest = Meshed }),
            Step("RunJob", new { image = "busybox", command = Words("true") }),
            Step("RunJob", new { image = "busybox", command = Words("false") }));

        var ended = (await stage.RunAsync([.. Run, "--input", "Text=", "--input", "Count=1"])).ShouldExitWith(3);
        var health = (await stage.RunAsync("health", "demo")).ShouldExitWith(15);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("exit code 1");
        health.Output.ShouldContain("its Job ended with exit code 1");
        health.Output.ShouldNotContain("did not complete");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Five_thousand_pods_are_read_in_pages_and_reported()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var store = (await stage.ApiClusterAsync()).Store;

        // The rehearsal neither schedules nor runs pods that are being deleted.
        for (var number = 0; number < 5000; number++)
        {
            store.Put($"/registry/core/pods/default/old-{number}", JsonNode.Parse($$"""
                {"apiVersion": "v1", "kind": "Pod",
                 "metadata": {"name": "old-{{number}}", "namespace": "default", "uid": "u{{number}}",
                              "deletionTimestamp": "2031-03-03T12:00:00Z", "finalizers": ["example.org/keep"]},
                 "spec": {"containers": [{"name": "app", "image": "busybox"}]},
                 "status": {"phase": "Succeeded", "containerStatuses": [{"name": "app", "restartCount": {{number / 4999 * 7}} }]} }
                """)!.AsObject());
        }

        await PublishAsync(
            stage,
            Step("GetObjects", new { kind = "pods" }).Named("Pods"),
            Step("Elsa.WriteLine", new { text = "${output:Pods.Count} pods" }),
            Step("DeleteObjects", new { kind = "pods", field = "status.phase=Succeeded" }));
        (await stage.RunAsync("workflows", "new", "restart-report", $"{stage.Data}-files")).ShouldSucceed();
        await ImportAsync(stage, await File.ReadAllTextAsync($"{stage.Data}-files/restart-report.json", TestContext.Current.CancellationToken));
        var pages = stage.NoteRequests("pods?labelSelector=&fieldSelector=&limit=500");

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        pages.Count.ShouldBe(10);
        (await stage.RunPlainAsync("runs", "show", ended.Run)).Output.ShouldContain("5000 pods");
        ended.Incidents.ShouldHaveSingleItem().ShouldContain("More than 500 objects match");
        var report = (await stage.RunAsync("run", "restart-report", "demo")).ShouldSucceed();
        report.Lines.ShouldContain(line => line.Text.Contains("Send report"));
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("image: private.example.org/web:1}]", "deploy", "rollout", "ImagePullBackOff")]
    [InlineData("image: private.example.org/web:1}]", "pods", "Ready", "ImagePullBackOff")]
    [InlineData("image: nginx}], nodeSelector: {disk: none}", "deploy", "Available", "0/2 nodes are available")]
    [InlineData("image: nginx}], nodeSelector: {disk: none}", "pods", ".status.phase=Running", "has .status.phase=Pending, not Running")]
    public async Task A_wait_that_ends_without_success_says_why(string pod, string kind, string condition, string cause)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage,
            Step("ApplyObjects", new { manifest = Web.Replace("image: nginx}]", pod) }),
            Step("WaitForCondition", new { kind, condition, deadline = "00:01:00" }));

        var ended = (await stage.RunAsync([.. Run, "--input", "Text=web", "--input", "Count=1"])).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain(cause);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Deletions_that_could_take_too_much_are_obstacles()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage,
            Step("DeleteObjects", new { kind = "pods" }),
            Step("DeleteObjects", new { kind = "pods", label = "app=web", objectName = "${input:Text}" }),
            Step("DeleteObjects", new { kind = "nodes", objectName = "demo-worker-1" }),
            Step("DeleteObjects", new { kind = "podz", objectName = "a" }));

        var plan = await stage.RunAsync([.. Run, "--input", "Text=", "--dry-run"]);

        var obstacles = string.Join(' ', plan.Texts("obstacles"));
        Words("needs an object name", "'Object name' is empty", "deletes no Node", "no kind 'podz'").ShouldAllBe(text => obstacles.Contains(text));
    }
}
