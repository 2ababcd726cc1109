using Masterplan.Activities.Records;

namespace Masterplan.Activities.Claims;

/// <summary>The workflows that may delete a master although etcd has no quorum without it.</summary>
internal static class QuorumExceptions
{
    public static bool Includes(string workflow) => workflow is WorkflowIds.Teardown or WorkflowIds.RecoveryQuorum;
}
