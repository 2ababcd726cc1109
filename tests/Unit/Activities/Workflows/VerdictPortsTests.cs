using System.Text.RegularExpressions;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Workflows;

public sealed class VerdictPortsTests
{
    /// <summary>These outputs say what to do next, or carry data. None says that its step has not succeeded.</summary>
    private const string Data = """
        AssessMasters.IsDamaged BeginRollback.MaxUnavailable BeginRollback.NodesFirst BeginSoak.Baseline
        BulkDispatchWorkflows.Result CheckInputs.Checked ChooseBackup.Chosen ChooseBackup.Revision
        ChooseFirstMaster.Master ChooseFirstWorker.Worker ChooseNewestData.Backup ChooseNextOperation.Inputs
        ChooseNextOperation.Operation ChoosePatch.Chosen ChoosePatch.Previous ChoosePatch.Watch
        ChooseWorkerToRepair.Worker DecideReplacement.Replace FindMissedVersion.Missed GetObjects.Count
        GetObjects.Objects LetSoak.Plan LetSoak.Time LetSoak.WasRejected ListNodes.Count ListNodes.Details ListNodes.First
        NextNodeToReboot.IsMaster NextNodeToReboot.Next PlanCluster.KubernetesVersion PlanCluster.MaxUnavailable
        PlanRollback.NeedsProof PlanRollback.Target RebootInstance.Rebooted RejectPatch.MustRollBack
        RestartKubelet.Restarted ReviveMasters.NeedsRestore TestAccount.FirstSpec TestAccount.LastSpec TestAccount.Target
        If.Result Switch.Output Event.Result RunTask.TaskId RunTask.Result For.CurrentValue ForEach.CurrentValue
        RunCSharp.Result RunJavaScript.Result DispatchWorkflow.Result ExecuteWorkflow.Result HttpEndpoint.Files
        HttpEndpoint.File HttpEndpoint.ParsedContent HttpEndpoint.RouteData HttpEndpoint.QueryStringData
        HttpEndpoint.Headers HttpEndpoint.Result
        BeginRollback.Masters BeginRollback.Workers ChooseNodesToRenew.Masters ChooseNodesToRenew.Workers
        FindAddedWorkers.Added FindChangedMasters.Changed FindChangedWorkers.Changed FindClustersToCompare.Clusters
        FindClustersToDrill.Clusters FindClustersToPatch.Clusters FindClustersToRepair.Clusters
        FindDueBackups.Clusters FindEndingCertificates.Clusters FindMastersToLaunch.Masters FindOpenWindows.Clusters
        FindSpareWorkers.Spares GetObjects.Names ListNodes.Nodes PlanCluster.AntiAffinityGroups
        PlanCluster.MasterNames PlanCluster.WorkerNames PlanMasterRemoval.Leaving PlanMasterRemoval.Staying
        PlanMasterRemoval.WorkerNames PlanRotation.Stages PlanSpareWorkers.Pending PlanSpareWorkers.Spares
        PlanWorkerRemoval.Surplus ReviveMasters.Dead ReviveMasters.Lost ReviveMasters.Survivors ForEachNode.Results
        FindClustersToRepair.WithLostMaster ChooseMasterToRepair.Master DeleteLostMaster.Replace ForEachCluster.Results
        """;

    [Fact]
    public async Task No_activity_hides_a_verdict_in_an_output()
    {
        var outputs =
            from activity in await ActivitiesAsync()
            where activity.Create() is not IGivesVerdict
            from output in activity.Outputs
            where output.Name != nameof(IMayFail.Error) || activity.Create() is not IMayFail
            select $"{activity.Name}.{output.Name}";

        var unknown = outputs.Except(Data.Split([' ', '\n']));

        string.Join(' ', unknown).ShouldBeEmpty("If an output can say no, implement IGivesVerdict. Otherwise, list it as data.");
    }

    [Fact]
    public async Task Designer_shows_each_outcome_of_a_verdict_as_a_port()
    {
        var judging = (await ActivitiesAsync()).FindAll(one => one.Namespace == "Masterplan" && one.Create() is IGivesVerdict);

        judging.ShouldNotBeEmpty();
        foreach (var activity in judging)
        {
            var verdict = ((IGivesVerdict)activity.Create()).Verdict;
            verdict.Bad.Concat(verdict.Success).ShouldBeSubsetOf(activity.Ports.Select(port => port.Name), activity.Name);
            verdict.Outputs.ShouldBeSubsetOf(activity.Outputs.Select(output => output.Name));
        }
    }

    [Fact]
    public async Task General_steps_have_the_port_Failed_and_locks_gates_and_quorum_checks_do_not()
    {
        var all = await ActivitiesAsync();
        var general = all.FindAll(one => one.Category == "Actions");
        var guards = all.FindAll(one => Regex.IsMatch(one.Name, "^(Acquire|Take).*Lock|Gate|Quorum"));

        general.ShouldNotBeEmpty();
        general.ShouldAllBe(one => one.Create() is IMayFail && one.Ports.Any(port => port.Name == "Failed"));
        guards.ShouldNotBeEmpty();
        guards.ShouldAllBe(one => one.Create() is ISafeguard && one.Ports.Count == 0);
    }

    private static async Task<List<ActivityDescriptor>> ActivitiesAsync()
    {
        await using var host = await TestHost.StartAsync();
        return [.. host.Services.GetRequiredService<IActivityRegistry>().Descriptors.Where(one => one.Namespace is "Masterplan" or "Elsa")];
    }
}
