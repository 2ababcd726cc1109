using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Runtime.Execution;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>Gives the runtime's own faults a cause, and reads the cause of a stored incident.</summary>
internal static class IncidentCauses
{
    /// <summary>Null if the fault has brought its own cause, or has none.</summary>
    public static Cause? Of(ActivityExecutionContext step, Exception fault) => fault switch
    {
        _ when Causes.IsAttached(fault) => null,
        DefinitionException { MissingActivity: { } type } => new Cause.ActivityMissing(type),
        ChildFailedException => new Cause.ChildFails(),
        UnhandledOutcomeException when step.Activity is Activities.Safeguards.Approvals.WaitForApproval => new Cause.NotApproved(),
        UnhandledOutcomeException => new Cause.StepFails(),
        RunFailedException => new Cause.OnPurpose(),
        FaultException when step.Activity.Type == "Elsa.Fault" => new Cause.OnPurpose(),
        ExpressionException => new Cause.WrongExpression(),
        RunTimedOutException => new Cause.RunTimedOut(),
        RunLimitException => new Cause.RunTooLong(),
        _ => null,
    };

    public static Cause ReadCause(this Incident incident) => Causes.Read(incident.Cause ?? "", incident.Subject);

    /// <summary>Compares no namespace, because the type may have moved since the incident was stored.</summary>
    public static bool IsOf<TFault>(this Incident incident)
        where TFault : Exception => incident.ExceptionType.Split('.')[^1] == typeof(TFault).Name;
}
