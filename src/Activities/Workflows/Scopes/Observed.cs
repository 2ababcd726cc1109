using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A part of a snapshot: its value, or a sentence that says why it is unknown.</summary>
internal readonly record struct Observed<T>(T? Value, string? Failure = null) where T : class
{
    /// <summary>The cluster has answered with an error, which is a fault of its own.</summary>
    public bool IsError { get; init; }

    public string Reason => Failure ?? "It was not read.";
}

internal static class Observed
{
    /// <summary>Whether the fault is one of the cluster or of the way to it. A later reading may succeed.</summary>
    public static bool IsNoAnswer(Exception exception, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && exception
            is MasterplanException or ExoscaleException or HttpRequestException or IOException or JsonException
            or OperationCanceledException or TimeoutException;

    /// <summary>Each reading has its own deadline, so that a part that hangs cannot silence the others. It never waits.</summary>
    public static async Task<Observed<T>> ReadAsync<T>(
        ClusterScope scope, string subject, TimeSpan patience, Func<ClusterScope, Task<T>> read) where T : class
    {
        using var late = new CancellationTokenSource(patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            return new(await read(scope.Until(either.Token)));
        }
        catch (Exception exception) when (exception is NotYetException || IsNoAnswer(exception, scope.CancellationToken))
        {
            var reason = late.IsCancellationRequested
                ? $"no answer in {patience.TotalSeconds:0} s"
                : exception.Message.TrimEnd('.');
            return new(null, $"{subject} could not be read: {reason}.") { IsError = exception is MasterplanException { IsAnswer: true } };
        }
    }
}
