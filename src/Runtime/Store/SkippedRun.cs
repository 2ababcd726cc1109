using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Store;

/// <summary>
/// A skipped time of a schedule is stored as a run that is cancelled from the start. No host executes it, and it blocks no other run.
/// </summary>
internal static class SkippedRun
{
    /// <summary>Is found in the stored input of such a run.</summary>
    public const string Mark = "\"skippedBecause\":";

    private const string End =
        "UPDATE Instances SET Status=@p0, SubStatus=@p1, IsRunnable=@p2, FinishedAt=CreatedAt WHERE Id=@p3 AND Revision=0";

    public static void Add(WriteSession session, NewInstance run)
    {
        foreach (var statement in CheckpointStatements.Of(run))
            session.Execute(statement.Sql, statement.Arguments);

        session.Execute(End, WorkflowStatus.Finished, WorkflowSubStatus.Cancelled, false, run.Row.Id);
    }
}
