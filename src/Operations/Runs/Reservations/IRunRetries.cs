namespace Masterplan.Operations.Runs.Reservations;

internal interface IRunRetries
{
    /// <summary>For a cause that has ended. The run keeps the rights of the person who set it moving, and a pause holds.</summary>
    Task RetryByItselfAsync(string id, string reason);
}
