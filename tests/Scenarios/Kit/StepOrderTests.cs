using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Kit;

/// <summary>Steps in an order that lacks one. The plan and the run stop at the step that needs it, before that step changes anything.</summary>
public sealed class StepOrderTests
{
    private const string ThreeMasters =
        "PlanCluster,spec={masters: {count: 3}; workers: {count: 1}; addOns: {coreDns: false; metricsServer: false; ingress: none; volumes: false; networkPolicies: false}}";

    private const string Grow = "PlanCluster,moreWorkers=1";

    [Theory]
    [InlineData("RestoreEtcd", "Put 'Stage etcd restore' before this step")]
    [InlineData("DrainAndUpgradeNode,node=worker-1,targetVersion=v1.37.1", "would be newer than kube-apiserver v1.36.8")]
    public Task The_last_step_refuses(string steps, string refusal) => ShouldRefuseAsync(steps, refusal);

    [Theory]
    [Trait("Length", "long")]
    [InlineData("LaunchCoreOsNode,node=worker-2", "Put 'Plan cluster' before this step")]
    [InlineData($"{Grow}|ConfigureNode,node=worker-2", "Put 'Launch node' before this step")]
    [InlineData($"{Grow}|IssueCertificate,node=worker-2", "Put 'Launch node' before this step")]
    [InlineData($"{Grow}|LaunchCoreOsNode,node=worker-2|PushManifest,node=worker-2,manifest=kube-proxy", "Put 'Configure node' before this step")]
    [InlineData($"{ThreeMasters}|LaunchCoreOsNode,node=master-2|ConfigureNode,node=master-2", "Master 'demo-master-3' has no machine")]
    [InlineData($"{ThreeMasters}|LaunchCoreOsNode,node=master-2|LaunchCoreOsNode,node=master-3|ConfigureNode,node=master-2", "is no member")]
    [InlineData("RotateEncryptionKey,step=add|RotateEncryptionKey,step=use", "does not have the encryption keys")]
    [InlineData("PushManifest,node=master-1,manifest=kube-apiserver,targetVersion=v1.38.0", "It skips a minor version")]
    [InlineData("DeleteResources,kind=security-group", "Instance 'demo-master-1' still exists")]
    [InlineData("StopInstance,node=master-1", "this step is for workers")]
    public Task The_last_of_several_steps_refuses(string steps, string refusal) => ShouldRefuseAsync(steps, refusal);

    [Fact]
    [Trait("Length", "long")]
    public async Task Launching_and_configuring_are_enough_for_a_worker_with_its_labels()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await DrawAsync(stage, $"{Grow}|LaunchCoreOsNode,node=worker-2|ConfigureNode,node=worker-2");

        var plan = (await stage.RunPlainAsync([.. Run, "--dry-run"])).ShouldSucceed();
        var run = (await stage.RunAsync(Run)).ShouldSucceed();

        plan.Output.ShouldContain("workers.count: 1");
        (await stage.ChangesAsync(run.Run)).ShouldContain("record: Storing the spec");
        (await stage.ChangesAsync(run.Run)).ShouldContain("api: Labelling node 'demo-worker-2'");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("MarkPendingDrains", "PreferNoSchedule")]
    [InlineData("TakeRebootLock,node=worker-1", "takes the reboot lock")]
    public async Task A_plan_names_the_small_steps_that_a_person_has_drawn(string step, string effect)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await DrawAsync(stage, step);

        (await stage.RunAsync([.. Run, "--dry-run"])).ShouldSucceed().Texts("effects").ShouldHaveSingleItem().ShouldContain(effect);
    }

    private static async Task ShouldRefuseAsync(string steps, string refusal)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await DrawAsync(stage, steps);

        var plan = await stage.RunAsync([.. Run, "--dry-run"]);
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3);

        plan.Texts("obstacles")[0].ShouldContain(refusal);
        run.Incidents.ShouldHaveSingleItem().ShouldContain(refusal);
        (await stage.ChangesAsync(run.Run)).ShouldBe(plan.Steps(), ignoreOrder: true);
    }

    /// <summary>A bar separates the steps, and a comma their inputs. In a value, a semicolon stands for a comma.</summary>
    private static Task DrawAsync(Stage stage, string steps)
    {
        var drawn =
            from words in steps.Split('|').Select(step => step.Split(','))
            let inputs = words[1..].Select(word => word.Split('=')).ToDictionary(input => input[0], input => input[1].Replace(';', ','))
            select (Step(words[0], inputs), "Done");
        return ImportAsync(stage, Chain([.. drawn]));
    }
}
