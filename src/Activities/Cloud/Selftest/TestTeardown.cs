using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Cancels the runs that the tests have left, and tears the self-test's cluster down unless it is kept.",
    DisplayName = "Test teardown")]
public sealed class TestTeardown : SelftestStep
{
    internal const string NothingOrdered = "Nothing was ordered.";

    private const string Kept = "The cluster is kept.";

    private static readonly TimeSpan LongestRegistration = TimeSpan.FromMinutes(15);

    private protected override bool HasDeadline => false;

    private protected override string StageOf(ActivityExecutionContext context) => Stages.Teardown;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        // After a crash, the step finds the teardown that it has started, even if the cluster is gone by now.
        if (test.Step.Run is null && test.Record.Held is null)
            return await PrepareAndStartAsync(test);

        return await AdvanceAsync(test);
    }

    private async Task<Progress> AdvanceAsync(SelftestScope test)
    {
        var inputs = new JsonObject { ["deleteVolumes"] = true };
        return await TestedOperation.AdvanceAsync(test, WorkflowIds.Teardown, inputs, test.Context.Get(Deadline));
    }

    private async Task<Progress> PrepareAndStartAsync(SelftestScope test)
    {
        var scope = test.Of(test.Spec);
        var token = scope.CancellationToken;
        var others = await scope.OtherRunsAsync();
        foreach (var run in others)
            await scope.Service<IClusterRuns>().CancelAsync(run.Id, token);
        if (others is [var left, ..])
            return Progress.NotYet($"Run '{left.Id}' of '{left.Workflow}' is being cancelled");
        if (await scope.Registry.FindAsync(test.Cluster, token) is null)
            return await test.OmitAsync(NothingOrdered);
        if (test.Record.KeepsCluster)
        {
            await test.ChangeAsync(record => record.Without(Stages.Leftovers, Kept));
            return await test.OmitAsync(Kept);
        }

        var held = await scope.HeldAsync();
        if (await IsRegisteringAsync(scope, held))
            return Progress.NotYet("The template that the build has ordered is not listed yet");

        var older = held.Where(entry => test.Record.OlderTemplates.Contains(entry.ResourceId)).ToList();
        foreach (var template in older)
            await scope.Ledger.RemoveAsync(test.Cluster, template.Kind, template.Name, token);

        List<string> ids = [.. held.Except(older).Select(entry => entry.ResourceId).OfType<string>()];
        await test.ChangeAsync(record => record with { Held = ids });
        return await AdvanceAsync(test);
    }

    /// <summary>A teardown cannot delete a template that the cloud is still downloading.</summary>
    private static async Task<bool> IsRegisteringAsync(ClusterScope scope, IReadOnlyList<LedgerEntry> held)
    {
        var ordered = held.FirstOrDefault(entry => entry is { Kind: ResourceKinds.Template, IsMade: false });
        if (ordered is null || Spent(scope.Context) > LongestRegistration)
            return false;

        var listed = await scope.Cloud.Templates.ListAsync(Visibility.Private, null, scope.CancellationToken);
        return !listed.Any(template => template.Name == ordered.Name && Ownership.IsOurs(template));
    }
}
