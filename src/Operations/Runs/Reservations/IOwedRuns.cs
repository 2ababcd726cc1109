using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

internal interface IOwedRuns
{
    /// <summary>Starts work that Masterplan owes, such as a clean-up. Nothing refuses it, and its steps make their own checks.</summary>
    Task<string> StartOwedAsync(StartRequest start, CancellationToken token);
}
