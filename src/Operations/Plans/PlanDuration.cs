using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Setup;
using Link = Masterplan.Operations.Plans.BootstrapPreview.Link;

namespace Masterplan.Operations.Plans;

/// <summary>How long new machines take, by the rehearsal's waits. Masterplan has not measured them on Exoscale.</summary>
internal static class PlanDuration
{
    private const int Instance = 30;
    private const int Boot = 40;
    private const int Etcd = 17;
    private const int ApiServer = 8;
    private const int Worker = 20;
    private const int Removal = 30;

    public static IReadOnlyList<Link> Of(ClusterPlan plan, BootstrapPlan found)
    {
        var (masters, workers) = (plan.Masters.Count(IsAdded), plan.Workers.Count(IsAdded));
        var adds = masters + workers > 0;
        var isNewCluster = masters == plan.Masters.Count;
        var isNewImage = found.Created.Contains($"{ResourceKinds.Template} {plan.TemplateName}");
        var replacedMasters = plan.Masters.Count(node => found.Replaced.Contains(node.Name));
        var replacedWorkers = found.Replaced.Count - replacedMasters;
        (bool Applies, string What, int Seconds)[] links =
        [
            (isNewImage, "cloud resources side by side, the OS template longest", 90),
            (isNewImage && isNewCluster && masters + workers > 1, "one master alone, until it answers", Instance + Boot),
            (adds, "all new instances at once", Instance),
            (adds, "boot until SSH answers", Boot),
            (isNewCluster, "masters together: images, etcd, election", Etcd),
            (!isNewCluster && masters > 0, "masters join etcd, one at a time", masters * Etcd),
            (masters > 0, "API servers", ApiServer),
            (workers > 0, "workers together: images, Ready", Worker),
            (isNewCluster && workers > 0, "add-ons", 17),
            Replacing(replacedMasters, "master", Etcd + ApiServer),
            Replacing(replacedWorkers, "worker", Worker),
        ];
        return [.. links.Where(link => link.Applies).Select(link => new Link(link.What, link.Seconds))];

        bool IsAdded(PlannedNode node) =>
            found.Created.Contains($"{ResourceKinds.Instance} {node.Name}") && !found.Replaced.Contains(node.Name);
    }

    private static (bool, string, int) Replacing(int count, string role, int start) =>
        (count > 0, $"{Plural.Of(count, role)} drained and replaced, one at a time", count * (Removal + Instance + Boot + start));
}
