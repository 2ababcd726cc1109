using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair", "Records the result of this run's repair, and sends one notification about it.",
    DisplayName = "Report repair")]
public sealed class ReportRepair : ClusterActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var record = await scope.RepairsAsync();
        if (record.Current is { } repair && repair.Run == scope.Run)
        {
            if (await new BrokenWorker(scope, repair.Node).WhyNotReadyAsync() is { } why)
                await FailAsync(scope, repair.Node, why);
            else
                await SucceedAsync(scope, repair, record.Failed.GetValueOrDefault(repair.Node));
        }

        return await SendNotifications.SendAsync(scope.Context, scope.CancellationToken);
    }

    private static async Task FailAsync(ClusterScope scope, string node, string why)
    {
        var record = await scope.ChangeRepairsAsync(record => record.Fail($"It is still not Ready: {why}", scope.Clock.GetUtcNow()));
        var problem = new RepairNotices(scope.Plan).Failed(node, record.Failed[node]);
        scope.Warn($"{problem.Subject}. {record.Failed[node].Why}");
        await scope.Service<Notifier>().RaiseAsync(problem, scope.CancellationToken);
    }

    /// <summary>After a failure, the one message is the end of that problem.</summary>
    private static async Task SucceedAsync(ClusterScope scope, RepairUnderWay repair, FailedRepair? earlier)
    {
        var (notifier, notices) = (scope.Service<Notifier>(), new RepairNotices(scope.Plan));
        if (earlier is null)
            await notifier.AnnounceAsync(notices.Repaired(repair), scope.CancellationToken);
        else
            await notifier.ResolveAsync(notices.Failed(repair.Node, earlier).Cause!, scope.CancellationToken);
        await scope.ChangeRepairsAsync(record =>
        {
            record.Current = null;
            record.Failed.Remove(repair.Node);
            record.UnhealthySince.Remove(repair.Node);
        });
    }
}
