using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Commands;

[Trait("Length", "long")]
public sealed class TwoClustersTests
{
    [Fact]
    public async Task Bootstrap_without_a_spec_names_its_defaults_and_a_full_etcd_strikes_only_the_named_cluster()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.InjectAsync("etcd-full@demo");

        var other = (await stage.RunPlainAsync("bootstrap", "demo-2")).ShouldSucceed();
        var check = await stage.RunPlainAsync("upgrade", "demo", "--to", "v1.36.9", "--check");

        other.Output.ShouldContain("kubeconfig demo-2");
        (check.Output + check.Errors).ShouldContain("compact demo");
        (check.Output + check.Errors).ShouldNotContain("compact NAME");
    }

    [Fact]
    public async Task Template_of_the_staged_upgrade_changes_production_only_after_the_approval()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "prod", "--spec", stage.Spec())).ShouldSucceed();
        var template = Repository.PathOf("runbooks", "upgrade-in-stages.json");
        await Runbook.ImportAsync(stage, await File.ReadAllTextAsync(template, TestContext.Current.CancellationToken));

        using var running = stage.Start(
            "run", "Staged upgrade", "demo", "--input", "Production=prod", "--input", "Version=v1.36.9");
        await running.NextAsync(line => line.Text.Contains("approvals approve"));
        (await VersionAsync("demo"), await VersionAsync("prod")).ShouldBe(("v1.36.9", "v1.36.8"));
        var approval = (await stage.RunAsync("approvals")).Summary;
        approval["subject"].ShouldBe("Upgrade prod to v1.36.9");
        (await stage.RunAsync("approvals", "approve", approval["id"])).ShouldSucceed();

        (await running.EndAsync()).ShouldSucceed();
        (await VersionAsync("prod")).ShouldBe("v1.36.9");

        async Task<string> VersionAsync(string cluster) => (await stage.RunAsync("status", cluster)).Summary["version"];
    }
}
