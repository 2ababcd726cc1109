namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>A step with the port <c>Failed</c>. If that is connected, it replaces an incident of the step or its body.</summary>
public interface IMayFail
{
    const string Port = "Failed";

    const string AboutError = "Why the step has failed. It is set before the port 'Failed' is taken.";

#pragma warning disable CA1716 // Definitions name the output by this property.
    Output<string> Error { get; }
#pragma warning restore CA1716

    /// <summary>The cordons and locks of such a step end when it takes the port, as those of a body do.</summary>
    bool TakesReservations => false;
}

/// <summary>A lock, a gate or a quorum check. Its fault is an incident, whatever is drawn around it.</summary>
public interface ISafeguard
{
    bool IsGuarding(ActivityExecutionContext context) => true;
}
