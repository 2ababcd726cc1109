using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Undeletion;

[Activity("Masterplan", "Recovery", "Creates missing objects again from a backup, and binds their volumes. Overwrites nothing.",
    DisplayName = "Undelete objects")]
public sealed class UndeleteObjects : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Namespace", Description = "The objects' namespace; empty for objects that have none.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Objects", Description = "Such as deployment/web, with commas between them; empty takes the whole namespace.")]
    public Input<string> Objects { get; set; } = new("");

    [Input(DisplayName = "Backup", Description = "The backup's id; empty takes the newest that has the objects.")]
    public Input<string> Backup { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var reader = scope.Service<BackupReader>();
        var (request, workflow) = (RequestOf(scope), scope.Context.WorkflowExecutionContext);
        var property = $"Backup of {request.Namespace}/{request.Objects}";
        var chosen = workflow.GetProperty<string>(property);
        var saved = await reader.FindAsync(scope, request, chosen);
        var backups = string.Join(", ", saved.Backups);

        // A backup that is taken from now on has only a part of the objects. The choice must outlast a retry.
        if (scope.Preview is null && chosen is null)
        {
            workflow.SetProperty(property, saved.Backups[0]);
            return Progress.NotYet($"The objects are taken from backup {backups}", TimeSpan.Zero);
        }

        var plan = await UndeletePlan.ReadAsync(scope, api, saved);
        if (plan.Terminating is { } terminating)
            return Progress.NotYet($"{terminating} is still being deleted");

        var writer = new ObjectWriter(scope, api);
        foreach (var fate in plan.Claims.Where(fate => fate.Fate == VolumeFate.Released))
            await writer.ReserveAsync(fate);
        await writer.CreateAllAsync(plan.Missing);

        plan.Warnings.ForEach(scope.Warn);
        if (scope.Preview is not null)
        {
            await scope.DescribeAsync($"The objects are taken from backup {backups}.");
            foreach (var fate in plan.Claims.Where(fate => fate.CanReturn))
                await scope.DescribeAsync($"{fate}");
            return Progress.Done;
        }

        await writer.ReturnOwnersAsync(saved);
        writer.ThrowRefusals();
        reader.Forget();
        scope.Context.JournalData["Backup"] = backups;
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);

    private UndeleteRequest RequestOf(ClusterScope scope) =>
        new(scope.Context.Get(Namespace) ?? "", scope.Context.Get(Objects) ?? "", scope.Context.Get(Backup) ?? "");
}
