using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>Runs an operation for a step, as a run of its own with all its checks.</summary>
internal static class TestedOperation
{
    /// <summary>Throws unless the run succeeds. The teardown cancels a run that is left.</summary>
    public static async Task<Progress> AdvanceAsync(
        SelftestScope test, string operation, JsonObject inputs, TimeSpan limit)
    {
        // The speed of a rehearsal does not make its operations' own work faster.
        var context = test.Context;
        if (Tempo.Of(context).ToReal(DurableActivity.Spent(context)) > limit)
            throw new SelftestException($"The operation '{operation}' has not ended in {limit.TotalMinutes:0} min.");

        var operations = context.GetRequiredService<IOperations>();
        if (test.Step.Run is null)
        {
            // Only an admin can begin a self-test, and its cluster has no data.
            var caller = $"run {CallingRun.Of(context)}";
            var request = new OperationRequest(operation, test.Cluster, inputs, test.Step.Id, caller);
            var start = await operations.StartAsync(request with { IsAdmin = true, AcceptsAllLosses = true }, test.CancellationToken);
            if (start.Run is null)
                return Progress.NotYet(start.Obstacle);

            await test.NoteRunAsync(start.Run);
        }

        var result = await operations.ReadAsync(test.Step.Run!, test.CancellationToken);
        if (result.Problem.Length > 0)
            throw new SelftestException(result.Problem);

        return result.IsOver ? Progress.Done : Progress.NotYet($"Run '{test.Step.Run}' of '{operation}' is under way");
    }
}
