namespace Masterplan.Lab.Faults;

/// <summary>Where the scripts of a fault run. Those for the cluster call kubectl, `masterplan` and `portal`.</summary>
internal enum Place { Worker, Master, TwoMasters, Cluster }

/// <summary>One way to break a cluster. A condition names its cause if it has one of the parts.</summary>
internal sealed record Fault(string Name, Place Place, params string[] Parts)
{
    /// <summary>A shell script. On a node, <c>$PEERS</c> has the addresses of the other nodes of its role, separated by commas.</summary>
    public required string Break { get; init; }

    /// <summary>A script for the cluster that exposes the fault of a node.</summary>
    public string? Trigger { get; init; }

    /// <summary>A script for the cluster that removes what the trigger has made. It runs before the fault is undone.</summary>
    public string? CleanUp { get; init; }

    /// <summary>A cause must also contain this text.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>It also runs after a remedy has fixed the fault, so its commands may fail.</summary>
    public required string Undo { get; init; }

    /// <summary>The last masters are chosen, so that blaming the first one is wrong.</summary>
    public IReadOnlyList<string> Choose(IReadOnlyList<string> masters, IReadOnlyList<string> workers) => Place switch
    {
        Place.Worker => [workers[0]],
        Place.Master => [masters[^1]],
        Place.TwoMasters => [masters[^2], masters[^1]],
        _ => [],
    };
}
