using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>Work whose purpose is to give something up. The interlock makes no other exception.</summary>
internal sealed record Exemption(string Name, Stakes GivesUp)
{
    public static Exemption Teardown { get; } = new("teardown", Stakes.All);

    /// <summary>All members stop together, so that their data can be replaced.</summary>
    public static Exemption Restore { get; } = new("restore", Stakes.ControlPlane);

    /// <summary>It reboots silent masters, and without a quorum it fences and deletes them.</summary>
    public static Exemption Recovery { get; } = new("recovery", Stakes.All);

    public static Exemption OnlyMaster { get; } = new("only master", Stakes.ControlPlane);

    /// <summary>The teardowns of early releases have no step that says so.</summary>
    public static Exemption? OfRun(Footprint run) => run.Reach == Reach.Final ? Teardown : null;

    /// <summary>A user's run may call these workflows as its children.</summary>
    public static Exemption? OfStep(ActivityExecutionContext context)
    {
#if ELSA
        var workflow = context.WorkflowExecutionContext.Workflow.Identity.DefinitionId;
#else
        var workflow = context.WorkflowExecutionContext.DefinitionId;
#endif
        return workflow switch
        {
            WorkflowIds.Teardown => Teardown,
            WorkflowIds.Recovery or WorkflowIds.RecoveryQuorum => Recovery,
            _ => (context.Activity as IMayBeExempt)?.ExemptionIn(context),
        };
    }
}

/// <summary>A step that does the work of a teardown or a restore, in whichever workflow.</summary>
internal interface IMayBeExempt
{
    Exemption? ExemptionIn(ActivityExecutionContext context);
}
