using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Certificates;

[Activity("Masterplan", "Certificates",
    "Finds the clusters whose certificates are due for renewal: in the masters' maintenance window, or at any time in the last week. "
    + "Skips clusters with a conflicting run.",
    DisplayName = "Find due certificates")]
public sealed class FindEndingCertificates : FindClusters
{
    /// <summary>With less time left, certificates are renewed outside the window too.</summary>
    internal static readonly TimeSpan Urgent = TimeSpan.FromDays(7);

    [Input(
        DisplayName = "Renew before",
        Description = "A certificate that is valid for less than this is renewed.",
        DefaultValue = "30.00:00:00")]
    public Input<TimeSpan> RenewBefore { get; set; } = new(IssueCertificate.UsualRenewBefore);

    private protected override string Workflow => WorkflowIds.Renewal;

    private protected override Task<bool> IsDueAsync(
        ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var shortest = context.GetRequiredService<CertificateInventory>().Shortest(plan);
        if (shortest is not { } left || left > context.Get(RenewBefore))
            return Task.FromResult(false);

        var rule = left <= Urgent ? CalendarRule.UrgentRenewal : CalendarRule.Renewal;
        return Task.FromResult(rule.Allows(plan.Spec.Maintenance, NodeRole.Master, now));
    }
}
