using System.Security.Cryptography;
using System.Text;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.AddOns;

/// <summary>A rehearsal's chart has one Deployment, and the objects in its value extraObjects.</summary>
public sealed class ManifestsAndChartsTests
{
    private const string Password = "c0rrect-horse-battery";
    private const string Claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}}";
    private const string Map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}, data: {a: b}}";

    private const string Definition = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: geese.example.org}, "
        + "spec: {group: example.org, scope: Namespaced, names: {kind: Goose, plural: geese}, versions: [{name: v1, served: true, storage: true}]}}";

    private const string Goose = "{apiVersion: example.org/v1, kind: Goose, metadata: {name: first}}";

    private const string Full = """
        manifests:
          - name: issuer
            after: cert-manager
            content: '{apiVersion: cert-manager.io/v1, kind: ClusterIssuer, metadata: {name: own}, spec: {selfSigned: {}}}'
          - name: login
            namespace: shop
            content: |
              apiVersion: v1
              kind: Secret
              metadata: {name: login}
              stringData: {url: 'postgres://shop:${secret:password}@db'}
        charts:
          - name: cert-manager
            namespace: cert-manager
            repository: oci://quay.io/jetstack/charts
            version: 1.19.1
            values: {replicaCount: 2, token: '${secret:password}'}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task One_bootstrap_installs_all_in_order_and_later_ones_repair_drift_and_show_no_secret()
    {
        await using var stage = new Stage();
        var spec = Spec(stage, Full);
        (await stage.RunAsync("plan", "demo", "--spec", spec)).ShouldExitWith(2).Errors
            .ShouldContain("charts[0].values: The secret 'password' is not stored");
        await SetAsync(stage, Password);
        (await stage.RunAsync("artifacts", "list", "demo", "--spec", spec)).ShouldSucceed().Output.ShouldContain("get.helm.sh/helm-v4");
        (await stage.RunAsync("artifacts", "list", "demo")).ShouldSucceed().Output.ShouldNotContain("helm");

        await stage.ShouldRunAsPlannedAsync("--spec", spec);
        (await ReadAsync(stage, "-n cert-manager deployment cert-manager", "status.availableReplicas")).ShouldBe("2");
        (await ReadAsync(stage, "clusterissuer own", "metadata.name")).ShouldBe("own");
        (await ReadAsync(stage, "-n shop secret login", "data.url")).ShouldBe(Base64($"postgres://shop:{Password}@db"));
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        (await stage.KubectlAsync("-n", "cert-manager", "scale", "deployment", "cert-manager", "--replicas=1")).ShouldSucceed();
        (await stage.KubectlAsync("delete", "clusterissuer", "own")).ShouldSucceed();
        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldBe(
            ["api: Applying Deployment cert-manager of chart 'cert-manager'", "api: Applying ClusterIssuer own of manifest 'issuer'"]);
        (await ReadAsync(stage, "-n cert-manager deployment cert-manager", "spec.replicas")).ShouldBe("2");

        await SetAsync(stage, $"{Password}-2");
        (await stage.ShouldRunAsPlannedAsync()).Steps("change").Count.ShouldBe(2);
        (await stage.RunAsync("secrets", "remove", "demo", "password")).ShouldExitWith(2).Errors.ShouldContain("manifests[1].content");
        await using (var master = await stage.DoorAsync("demo-master-1"))
            (await master.RunAsync(new("test", "-e", "/run/masterplan-helm"), Token)).Succeeded.ShouldBeFalse();
        (await stage.RunAsync("spec", "demo", "--resolved")).ShouldSucceed().Output.ShouldContain("${secret:password}");
        stage.Printed.Where(text => !text.Contains("secrets set", StringComparison.Ordinal)).ShouldAllBe(text => !text.Contains(Password));

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await using var records = stage.Records;
        records.Secrets().Keys.ShouldNotContain(name => name.StartsWith("clusters/demo"));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Objects_that_leave_the_spec_are_deleted_but_data_only_if_it_is_asked_for()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.CreateConfigMapAsync("earlier");
        const string Earlier = "{apiVersion: v1, kind: ConfigMap, metadata: {name: earlier}, data: {a: b}}";
        await ApplyAsync(stage, $"manifests: [{Manifest("farm", "", Goose, Definition, Map, Earlier)}]\ncharts: [{Chart("", Claim)}]");

        // The ConfigMap moves to another manifest, and the claim leaves the chart.
        var uid = await ReadAsync(stage, "configmap notes", "metadata.uid");
        var plan = await ApplyAsync(stage, $"manifests: [{Manifest("other", "", Map)}]\ncharts: [{Chart("")}]");
        plan.Texts("losses").ShouldBe(["Goose default/first of manifest 'farm' is deleted."]);
        (await ReadAsync(stage, "configmap notes", "metadata.uid")).ShouldBe(uid);
        await ShouldExistAsync(stage, "crd/geese.example.org", "pvc/data", "configmap/earlier");

        await ApplyAsync(stage, $"charts: [{Chart("", Claim)}]");
        (await ApplyAsync(stage, "")).Texts("losses").ShouldBe(["Chart 'web' is uninstalled from namespace default."]);
        await ShouldExistAsync(stage, "pvc/data");
        await ShouldBeGoneAsync(stage, "deployment/web", "configmap/notes");

        await ApplyAsync(stage, $"manifests: [{Manifest("farm", "deleteData: true,", Definition)}]\ncharts: [{Chart("deleteData: true,", Claim)}]");
        (await ApplyAsync(stage, "")).Texts("losses").Count.ShouldBe(3);
        await ShouldBeGoneAsync(stage, "crd/geese.example.org", "pvc/data");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Chart_that_needs_its_own_folder_of_crds_is_installed_while_another_entry_leaves()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"manifests: [{Manifest("old", "", Map)}]");

        await ApplyAsync(stage, $"charts: [{Chart("", Goose).Replace("extraObjects", $"crdsFolder: [{Definition}], extraObjects")}]");

        await ShouldExistAsync(stage, "geese/first");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_entry_with_the_mode_once_is_never_changed_or_deleted()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"manifests: [{Manifest("first", "mode: once,", Map)}]\ncharts: [{Chart("mode: once,")}]");
        (await stage.KubectlAsync("scale", "deployment", "web", "--replicas=3")).ShouldSucceed();

        var changed = $"manifests: [{Manifest("first", "mode: once,", Claim)}]\ncharts: [{Chart("mode: once,", Claim)}]";
        (await ApplyAsync(stage, changed)).Steps().WithoutRecords().ShouldBeEmpty();
        (await ApplyAsync(stage, "")).Texts("losses").ShouldBeEmpty();
        await ShouldExistAsync(stage, "configmap/notes");
        (await ReadAsync(stage, "deployment web", "spec.replicas")).ShouldBe("3");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("pending-install", 1)]
    [InlineData("pending-upgrade", 2)]
    public async Task A_release_whose_helm_was_killed_is_finished(string status, int revision)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        if (revision > 1)
            await ApplyAsync(stage, $"charts: [{Chart("")}]");
        var broken = Spec(stage, $"charts: [{Chart("", Map, "{apiVersion: v1, kind: ConfigMap, metadata: {name: '${secret:password}_'}}")}]");
        await SetAsync(stage, Password);
        var failed = await stage.RunAsync("bootstrap", "demo", "--spec", broken, "--speed", Stage.Speed);
        failed.Incidents.ShouldHaveSingleItem().ShouldContain("helm ended with exit code 1: Error: ConfigMap \"***_\" is invalid");
        (await stage.RunAsync("runs", "cancel", failed.Run)).ShouldSucceed();
        (await stage.KubectlAsync("label", "secret", "-l", "status=failed", $"status={status}", "--overwrite")).ShouldSucceed();
        if (revision > 1)
            (await stage.KubectlAsync("label", "secret", "sh.helm.release.v1.web.v1", "status=deployed", "--overwrite")).ShouldSucceed();

        (await stage.RunAsync("bootstrap", "demo", "--spec", Spec(stage, $"charts: [{Chart("", Claim)}]"))).ShouldSucceed();
        (await ReadAsync(stage, $"secret sh.helm.release.v1.web.v{revision}", "metadata.labels.status")).ShouldBe("deployed");
        await ShouldBeGoneAsync(stage, "configmap/notes");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_file_needs_its_checksum_and_only_an_admin_makes_the_host_download_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var (content, requests, isAway) = (Encoding.UTF8.GetBytes(Map), 0, false);
        var url = stage.Listen(async context =>
        {
            requests++;
            if (isAway)
                context.Abort();
            else
                await context.Response.Body.WriteAsync(content);
        }) + "/files/";
        var wrong = Spec(stage, $"manifests: [{{name: file, url: '{url}a.yaml', sha256: '{new string('0', 64)}'}}]");

        var remote = await stage.ServeAsync(Token);
        foreach (var command in new[] { "plan", "bootstrap" })
            (await remote.RunAsync(command, "demo", "--spec", wrong)).ShouldExitWith(2).Errors.ShouldContain("manifests: Only an admin");
        requests.ShouldBe(0);
        await remote.StopAsync();

        (await stage.RunAsync("bootstrap", "demo", "--spec", wrong)).ShouldExitWith(2).Errors.ShouldContain("does not have the SHA-256");
        await ApplyAsync(stage, $"manifests: [{{name: file, url: '{url}a.yaml', sha256: '{Convert.ToHexString(SHA256.HashData(content))}'}}]");
        isAway = true;
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        await ShouldExistAsync(stage, "configmap/notes");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Kills_and_a_restore_of_an_earlier_backup_end_with_what_the_spec_says()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await SetAsync(stage, Password);
        await ApplyAsync(stage, $"manifests: [{Manifest("old", "", Map)}]\ncharts: [{Chart("")}]");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await new Interruptions(stage).AtInstantsAsync(["bootstrap", "demo", "--spec", Spec(stage, Full)], new(1), kills: 8)).ShouldSucceed();
        await stage.ShouldHaveNothingToDoAsync();

        (await stage.RunAsync("restore", "demo")).ShouldSucceed();
        await ShouldExistAsync(stage, "clusterissuer/own");
        await ShouldBeGoneAsync(stage, "deployment/web", "configmap/notes");
        await stage.ShouldHaveNothingToDoAsync();
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
