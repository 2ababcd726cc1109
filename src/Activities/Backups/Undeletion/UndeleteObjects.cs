using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Backups.Undeletion;

[Activity("Masterplan", "Recovery",
    "Creates missing objects again from a backup, with their volumes. Replaces only the PVCs that it is asked to revert.",
    DisplayName = "Undelete objects")]
public sealed class UndeleteObjects : ClusterActivity, IPreviewed
{
    private static readonly StepProperty<bool> StopsPodsProperty = new("StopsPods");

    [Input(DisplayName = "Namespace", Description = "The objects' namespace; empty for objects that have none.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Objects", Description = "Such as deployment/web, with commas between them; empty takes the whole namespace.")]
    public Input<string> Objects { get; set; } = new("");

    [Input(DisplayName = "Backup", Description = "The backup's id; empty takes the newest that has the objects.")]
    public Input<string> Backup { get; set; } = new("");

    [Input(
        DisplayName = "Revert PVCs",
        Description = "PVCs that go back to the backup's data, with commas between them. Their pods restart.")]
    public Input<string> RevertClaims { get; set; } = new("");

    [Input(
        DisplayName = "From",
        Description =
            "The cluster that took the backup. Only an admin's run of object-undelete may name another.")]
    public Input<string> From { get; set; } = new("");

    [Input(
        DisplayName = "Bucket", Description = "The address of the bucket that has the backup. Also needs an admin.")]
    public Input<string> Bucket { get; set; } = new("");

    /// <summary>Stopped pods need the cloud for their new volumes, so the step outlasts any outage after it has stopped them.</summary>
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        try
        {
            return await AdvanceAsync(scope);
        }
        catch (ExoscaleException outage) when (outage.IsTransient && scope.Context.Get(StopsPodsProperty))
        {
            RenewDeadline(scope.Context);
            return Progress.NotYet(new Cause.CloudUnavailable(), $"The stopped pods wait for Exoscale's API: {outage.Message}");
        }
    }

    private async Task<Progress> AdvanceAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var reader = scope.Service<BackupReader>();
        var (request, workflow) = (RequestOf(scope), scope.Context.WorkflowExecutionContext);
        await RequireAdminAsync(scope, request);
        var property = new StepProperty<string>($"Backup of {request.Namespace}/{request.Objects}{request.RevertClaims}");
        var chosen = workflow.Get(property);
        var saved = await reader.FindAsync(scope, request, chosen);
        var backups = string.Join(", ", saved.Backups);
        if (saved.OtherCluster is { } other)
            backups += $" of cluster '{other.Name}', with its Secrets";

        saved.Backups.ForEach(backup => BackupUses.Reserve(scope, backup, saved.OtherCluster?.Name));

        // A backup that is taken from now on has only a part of the objects. The choice must outlast a retry.
        if (scope.Preview is null && chosen is null)
        {
            workflow.Set(property, saved.Backups[0]);
            return Progress.NotYet($"The objects are taken from backup {backups}", TimeSpan.Zero);
        }

        var plan = await UndeletePlan.ReadAsync(scope, api, request, saved);
        var preparing = await PrepareVolumesAsync(scope, api, plan);
        if (!preparing.IsDone)
            return preparing;

        var binding = await CreateAsync(scope, api, plan, saved);
        if (!binding.IsDone)
            return binding;

        if (scope.Preview is null)
        {
            reader.Forget();
            scope.Context.JournalData["Backup"] = backups;
            return Progress.Done;
        }

        await DescribeAsync(scope, plan, backups);
        return Progress.Done;
    }

    private static async Task DescribeAsync(ClusterScope scope, UndeletePlan plan, string backups)
    {
        await scope.DescribeAsync($"The objects are taken from backup {backups}.");
        foreach (var fate in plan.Claims.Where(fate => fate.CanReturn))
            await scope.DescribeAsync($"{fate}");
    }

    /// <summary>
    /// Only the operation's own start checks the role. Operators may run any other workflow.
    /// </summary>
    private static async Task RequireAdminAsync(ClusterScope scope, UndeleteRequest request)
    {
        if (!request.IsForeign(scope.Cluster) || scope.FindService<IUsersRuns>() is not { } runs)
            return;

        var context = scope.Context;
        context.TryGetWorkflowInput<string>(nameof(From), out var from);
        context.TryGetWorkflowInput<string>(nameof(Bucket), out var bucket);
        var instance = context.WorkflowExecutionContext.Id;
        var isPart = scope.Preview is null
            && (scope.Run != instance || await runs.IsChildAsync(instance, scope.CancellationToken));
        var isChecked = !isPart && (await scope.FootprintAsync()).Does(Duties.ReadOtherBackups);
        if (isChecked && (from ?? "", bucket ?? "") == (request.From, request.Bucket))
            return;

        const string Problem = "Only an admin may read another cluster's backup, with `masterplan undelete`.";
        throw BackupReader.Refusal(scope, [new("from", Problem)]);
    }

    /// <summary>No pod stops before every restored volume is ready.</summary>
    private static async Task<Progress> PrepareVolumesAsync(
        ClusterScope scope, KubernetesApi api, UndeletePlan plan)
    {
        if (plan is { Terminating: { } terminating, Swaps: [] })
            return Progress.NotYet(new Cause.PodsNotReady(), $"{terminating} is still being deleted");

        await new DataLoss("Revert PVCs", plan.Swaps.ConvertAll(swap => swap.Loss)).ConfirmAsync(scope);

        var restoring = await CloudActivity.ConvergeAsync(
            scope, () => RestoredVolume.AdvanceAsync(scope, api, plan.Restored));
        if (!restoring.IsDone)
            return restoring;
        if (plan.Swaps is not [var first, ..])
            return Progress.Done;

        scope.Context.Set(StopsPodsProperty, true);
        var hold = scope.Wait(() => new ServiceGap(scope.Context).Open("PVCs change their volumes"));
        if (!hold.IsDone)
            return hold;

        // A pod that restarts between two swaps cannot run, because its first claim is ending.
        foreach (var swap in plan.Swaps)
            await swap.DeleteAsync(scope, api);
        if (scope.Preview is not null)
            return Progress.Done;

        // A StatefulSet may create the claim again, and then no later plan has its warnings.
        plan.Warnings.ForEach(scope.Warn);
        return Progress.NotYet(new Cause.PodsNotReady(), $"The pods of {first.Claim} are stopping");
    }

    private static async Task<Progress> CreateAsync(
        ClusterScope scope, KubernetesApi api, UndeletePlan plan, SavedObjects saved)
    {
        var writer = new ObjectWriter(scope, api);
        foreach (var fate in plan.Claims.Where(fate => fate.Fate == VolumeFate.Released))
            await writer.ReserveAsync(fate);
        await writer.CreateAllAsync(plan.Missing);

        plan.Warnings.ForEach(scope.Warn);
        if (scope.Preview is not null)
            return Progress.Done;

        await writer.ReturnOwnersAsync(saved);
        foreach (var claim in plan.Rebound)
            await writer.RequestWholeVolumeAsync(claim);
        writer.ThrowRefusals();
        var unbound = plan.Unbound ?? plan.Restored.FirstOrDefault()?.Claim;
        if (unbound is null)
            return Progress.Done;

        return Progress.NotYet(new Cause.PodsNotReady(), $"{unbound} is not bound to its restored volume yet");
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);

    private UndeleteRequest RequestOf(ClusterScope scope) =>
        new(scope.Context.Get(Namespace) ?? "", scope.Context.Get(Objects) ?? "", scope.Context.Get(Backup) ?? "")
        {
            RevertClaims = scope.Context.Get(RevertClaims) ?? "",
            From = scope.Context.Get(From) ?? "",
            Bucket = scope.Context.Get(Bucket) ?? "",
        };
}
