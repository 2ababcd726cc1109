using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

public sealed class ForeignResourcesTests
{
    [Fact]
    public async Task Resources_of_others_that_have_the_names_of_a_new_cluster_are_all_named_and_not_touched()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("rehearsal", "start")).ShouldSucceed();
        using var portal = new Portal(stage);
        var spec = stage.Spec();
        var planned = (await stage.RunAsync("plan", "demo", "--spec", spec)).ShouldSucceed().Texts("create");
        string NameOf(string kind) => planned.First(resource => resource.StartsWith(kind, StringComparison.Ordinal))[(kind.Length + 1)..];
        await portal.FinishAsync(await portal.Cloud.SecurityGroups.CreateAsync(NameOf("security-group"), "The shop"));
        await portal.FinishAsync(await portal.Cloud.AntiAffinityGroups.CreateAsync(NameOf("anti-affinity-group"), "The shop"));
        await portal.FinishAsync(await portal.Cloud.SshKeys.RegisterAsync(NameOf("ssh-key"), SshKey.Create("other").PublicKey));
        var before = (await stage.MutationsAsync()).Count;

        var errors = (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldExitWith(2).Errors;

        errors.Split("is not the cluster's").Length.ShouldBe(4, errors);
        (await stage.MutationsAsync()).Count.ShouldBe(before);
    }

    [Fact]
    public async Task A_teardown_leaves_what_others_have_put_in_the_place_of_a_resource()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        var key = (await portal.Cloud.SshKeys.ListAsync()).Single().Name;
        await portal.FinishAsync(await portal.Cloud.SshKeys.DeleteAsync(key));
        await portal.FinishAsync(await portal.Cloud.SshKeys.RegisterAsync(key, SshKey.Create("other").PublicKey));
        var group = (await portal.InstanceAsync("demo-worker-1")).SecurityGroups[0].Id;
        var name = (await portal.Cloud.SecurityGroups.GetAsync(group)).Name;
        (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain(key);

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await portal.FinishAsync(await portal.Cloud.SecurityGroups.CreateAsync(name, "The shop"));

        (await portal.Cloud.SshKeys.ListAsync()).ShouldHaveSingleItem().Name.ShouldBe(key);
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec())).ShouldExitWith(2).Errors.ShouldContain(name);
    }
}
