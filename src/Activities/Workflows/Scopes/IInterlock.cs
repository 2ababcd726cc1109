using Masterplan.Activities.Claims;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Scopes;

/// <summary>Checks a stop or a deletion against fresh facts.</summary>
internal interface IInterlock
{
    /// <summary>A step has this property while the cluster cannot do without its node.</summary>
    const string IsNeededKey = "IsNeeded";

    /// <summary>Directly precedes the changes. Throws <see cref="NotYetException"/> unless they may be made now.</summary>
    Task PassAsync(ClusterScope scope, IEnumerable<Change> changes);

    /// <summary>Asks early, so that a step prepares no act that would have to wait. Null if nothing is in the way.</summary>
    Task<Progress?> ObstacleAsync(ClusterScope scope, string node, Stakes stakes);
}
