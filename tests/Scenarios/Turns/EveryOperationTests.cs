using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Hooks;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Turns;

/// <summary>Each node has one replica, whose successor cannot start. A new operation is expected to move none.</summary>
[Trait("Length", "long")]
public sealed class EveryOperationTests
{
    private const string OnMasters = "tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]";

    public static TheoryData<string> Operations => [.. Operation.Ids];

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task An_operation_pairs_its_hooks_and_stops_at_the_first_pod_that_does_not_return(string id)
    {
        await using var stage = new Stage();
        var masters = id.StartsWith("master-", StringComparison.Ordinal) ? 3 : 1;
        var pager = await Pager.InstallAsync(stage, masters: masters, workers: 2);
        var apps = new PrivateApps(stage);
        if (id == "cluster-rollback")
            await stage.SucceedAsync($"upgrade demo --to {Meeting.Patch}");

        await apps.CreateAsync(PrivateApps.Login, PrivateApps.App("web", masters + 2, pod: OnMasters));
        await apps.LogOutAsync();
        await PrepareAsync(stage, id);
        pager.Calls.Clear();
        var (exitCode, lost, hooked) = ExpectedOf(id);

        var command = EveryOperation.CommandOf(Operation.Find(id)!, LargerDisks(stage));
        var ended = await stage.RunAsync(id == "cluster-apply" ? [.. command, "--yes"] : command);

        if (ended.ShouldExitWith(exitCode).ExitCode == 3)
        {
            ended.Incidents.ShouldHaveSingleItem().ShouldMatch("'default/web'.*ImagePullBackOff");
            await stage.SucceedAsync($"runs cancel {ended.Run}");
        }

        if (id != "cluster-teardown")
            (await apps.WorkingAsync("web")).ShouldBe(masters + 2 - lost);

        var nodes = pager.Calls.Select(call => call.Split(' ')).ToLookup(words => words[0], words => words[1]);
        nodes["before"].Distinct().Count().ShouldBe(hooked);
        nodes["after"].ShouldBe(nodes["before"], ignoreOrder: true);
    }

    private static (int ExitCode, int LostPods, int HookedNodes) ExpectedOf(string id) => id switch
    {
        "cluster-bootstrap" or "cluster-apply" or "cluster-upgrade" or "os-maintenance" => (3, 1, 1),
        "worker-remove" or "worker-replace" or "master-remove" => (3, 1, 1),
        "master-replace" => (0, 1, 1),
        "cluster-patch" => (15, 1, 1),
        "cluster-rollback" => (0, 2, 3),
        "cluster-rotation" => (0, 0, 3),
        _ => (0, 0, 0),
    };

    private static Task PrepareAsync(Stage stage, string id) => id switch
    {
        "os-maintenance" => stage.SucceedAsync("rehearsal os-update"),
        "cluster-restore" or "backup-drill" or "object-undelete" => stage.SucceedAsync("backup demo"),
        _ => Task.CompletedTask,
    };

    private static string LargerDisks(Stage stage)
    {
        var spec = File.ReadAllText(Pager.Spec(stage, Pager.Hook, workers: 2));
        return stage.Write(spec.Replace("count: 2", "count: 2, diskGib: 99"));
    }
}
