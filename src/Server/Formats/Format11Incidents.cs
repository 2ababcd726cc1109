using Masterplan.Activities.Migrations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Server.Formats;

/// <summary>For most faults, releases up to 0.7.0 stored only the message, and the name that the exception's type had then.</summary>
internal static class Format11Incidents
{
    public static void FillCauses(MigratedTables tables)
    {
        var incidents = tables.Read(
            "SELECT Id, Cause, Message, ExceptionType, ActivityType FROM Incidents WHERE Cause IS NULL OR Cause = 'other'",
            row => (Id: row.GetString(0), Cause: CauseOf(row.IsDBNull(1) ? row.GetString(2) : "", row.GetString(3), row.GetString(4))));
        foreach (var (id, cause) in incidents)
            tables.Execute("UPDATE Incidents SET Cause = @p1 WHERE Id = @p0", id, Causes.Write(cause));
    }

    public static Cause CauseOf(string message, string exception, string activity) => exception.Split('.')[^1] switch
    {
        _ when Causes.QuotesFullEtcd(message) => new Cause.EtcdFull(),
        _ when message.Contains("its instance was not launched", StringComparison.Ordinal) => new Cause.NotLaunched(""),
        "ApplicationFailedException" => new Cause.ApplicationFails(),
        "BucketException" => new Cause.BucketFails(),
        "ChildFailedException" => new Cause.ChildFails(),
        "ConfigurationException" => new Cause.WrongConfiguration(),
        "DrillException" => new Cause.RestoreTestFails(),
        "EtcdException" => new Cause.EtcdUnhealthy(),
        "ExoscaleException" => new Cause.CloudRefuses(),
        "ExpressionException" => new Cause.WrongExpression(),
        "FaultException" when activity == "Elsa.Fault" => new Cause.OnPurpose(),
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
        "UnhandledOutcomeException" when activity == "Masterplan.WaitForApproval" => new Cause.NotApproved(),
        "UnhandledOutcomeException" or "RunbookException" => new Cause.StepFails(),
        "UpgradeRejectedException" => new Cause.UpgradeRejected(),
        "WorkloadException" => new Cause.WorkloadAtRisk(),
        _ => new Cause.Other(),
    };
}
