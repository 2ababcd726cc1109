using System.Reflection;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Something that must exist before a step works. The class Prerequisites checks or provides each.</summary>
internal enum Need
{
    PlannedNode,
    MastersWithData,
    CloudResources,
    Machine,
    AllMasters,
    PrivateAddress,
    Addresses,
    Certificates,
    EtcdMember,
    ConfiguredNode,
    ControlPlane,
    PodNetwork,
    StagedRestore,
    Worker,
    Master,
    DeletedMachines,
    KeysOnMasters,
    RewrittenSecrets,

    /// <summary>Provided after the step's own work, because the node has to register first.</summary>
    Labels,
}

/// <summary>Declares what a step needs, so that the step is safe wherever it is drawn.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class NeedsAttribute(params Need[] needs) : Attribute
{
    public IReadOnlyList<Need> Needs { get; } = needs;

    public static IReadOnlyList<Need> Of(Type step) => step.GetCustomAttribute<NeedsAttribute>()?.Needs ?? [];
}

internal interface IPrerequisites
{
    /// <summary>Precedes a step's first change. Throws if an earlier step is missing, and provides what has only one right value.</summary>
    Task<Progress> MeetAsync(ClusterScope scope, IReadOnlyList<Need> needs);

    /// <summary>Follows the step's own work.</summary>
    Task<Progress> CompleteAsync(ClusterScope scope, IReadOnlyList<Need> needs);
}

/// <summary>An earlier step is missing, or the step does not fit its node. The step has changed nothing.</summary>
internal sealed class MissingStepException(string message) : MasterplanException(message, isTransient: false, exitCode: 2)
{
    private protected override Cause UsualCause => new Cause.MissingStep();
}
