using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Checks a stop, a deletion or a new version against fresh facts.</summary>
internal interface IInterlock
{
    /// <summary>A step has this property while the cluster cannot do without its node.</summary>
    static readonly StepProperty<bool> IsNeededKey = new("IsNeeded");

    /// <summary>Directly precedes the changes. Throws <see cref="NotYetException"/> unless they may be made now.</summary>
    Task PassAsync(ClusterScope scope, IEnumerable<Change> changes);

    /// <summary>Asks early, so that a step prepares no act that would have to wait. Done if nothing is in the way.</summary>
    Task<Progress> AskAsync(ClusterScope scope, string node, Stakes stakes);

    /// <summary>Precedes a new version for these programs of a node. Throws if it would break Kubernetes' rules on version skew.</summary>
    Task CheckSkewAsync(ClusterScope scope, string node, IEnumerable<string> programs, KubernetesVersion version);
}
