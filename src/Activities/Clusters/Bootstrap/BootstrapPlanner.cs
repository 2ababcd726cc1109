using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Clusters.Bootstrap;

/// <summary>
/// Looks at the cloud, the nodes and the Kubernetes objects. It changes and stores nothing.
/// </summary>
internal sealed class BootstrapPlanner(IServiceProvider services)
{
    /// <summary>Throws <see cref="ConfigurationException"/> for what a bootstrap refuses.</summary>
    public async Task CheckAsync(ClusterPlan plan, bool startsEmpty, CancellationToken cancellationToken)
    {
        var preview = await Preview.OfAsync(services, plan, Footprint.Routine, cancellationToken);
        await SpecGuards.CheckAsync(new(null, preview, cancellationToken), preview.Stored, startsEmpty);
    }

    /// <summary>Previews the published workflow.</summary>
    public async Task<BootstrapPlan> PlanAsync(
        ClusterPlan plan, bool startsEmpty, CancellationToken cancellationToken)
    {
        var walk = services.GetService<IWorkflowWalk>()
            ?? throw new ConfigurationException(
                "The plan", "", "Only Masterplan's own server previews workflows.");

        var preview = await Preview.OfAsync(services, plan, Footprint.Routine, cancellationToken);
        var input = new Dictionary<string, object?> { ["Cluster"] = plan.Name, ["StartEmpty"] = startsEmpty };
        await walk.WalkAsync(WorkflowIds.Bootstrap, input, preview, cancellationToken);

        var result = new PreviewResult(preview) { FindsReverts = true };
        return await result.ReadAsync(cancellationToken);
    }
}
