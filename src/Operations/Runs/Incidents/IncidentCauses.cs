using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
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

    public static Cause ReadCause(this Incident incident)
    {
        var cause = Causes.Read(incident.Cause ?? ReleasedText.ReadCause(incident.Message).Code, incident.Subject);
        return cause is Cause.Other ? OfRelease(incident) : cause;
    }

    /// <summary>Compares no namespace, because the type may have moved since the incident was stored.</summary>
    public static bool IsOf<TFault>(this Incident incident)
        where TFault : Exception => FaultOf(incident) == typeof(TFault).Name;

    private static string FaultOf(Incident incident) => incident.ExceptionType.Split('.')[^1];

    /// <summary>For most faults, releases up to 0.7.0 stored only the name that their type had then.</summary>
    private static Cause OfRelease(Incident incident) => FaultOf(incident) switch
    {
        "ApplicationFailedException" => new Cause.ApplicationFails(),
        "BucketException" => new Cause.BucketFails(),
        "ChildFailedException" => new Cause.ChildFails(),
        "ConfigurationException" => new Cause.WrongConfiguration(),
        "DrillException" => new Cause.RestoreTestFails(),
        "EtcdException" => new Cause.EtcdUnhealthy(),
        "ExoscaleException" => new Cause.CloudRefuses(),
        "ExpressionException" => new Cause.WrongExpression(),
        "FaultException" when incident.ActivityType == "Elsa.Fault" => new Cause.OnPurpose(),
        "GateException" => new Cause.GateFails(),
        "HookException" => new Cause.HookFails(),
        "KubernetesException" => new Cause.ApiRefuses(),
        "MissingStepException" => new Cause.MissingStep(),
        "NodeException" => new Cause.NodeRefuses(),
        "OldRecordsException" => new Cause.StaleState(),
        "ReplicasResetException" => new Cause.ReplicasReset(),
        "RunFailedException" => new Cause.OnPurpose(),
        "RunLimitException" => new Cause.RunTooLong(),
        "RunTimedOutException" => new Cause.RunTimedOut(),
        "SecretException" => new Cause.SecretUnreadable(),
        "SilentInstanceException" => new Cause.NeverAnswered(),
        "StepInputException" => new Cause.WrongValue(),
        "UnfitImageException" => new Cause.UnfitImage(),
        "UnhandledOutcomeException" when incident.ActivityType == "Masterplan.WaitForApproval" => new Cause.NotApproved(),
        "UnhandledOutcomeException" or "RunbookException" => new Cause.StepFails(),
        "UpgradeRejectedException" => new Cause.UpgradeRejected(),
        "WorkloadException" => new Cause.WorkloadAtRisk(),
        _ => new Cause.Other(),
    };
}
