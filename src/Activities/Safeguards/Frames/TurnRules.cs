namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>The options in which the turns of nodes differ. Hooks get the reason.</summary>
internal sealed record TurnRules(string Reason, string LockPurpose)
{
    public QuorumRule Quorum { get; init; }

    /// <summary>False if the change needs no drain, or if its body drains.</summary>
    public bool Drains { get; init; }

    public bool Uncordons { get; init; }

    /// <summary>The node leaves the cluster, so it neither returns nor passes the gate.</summary>
    public bool Removes { get; init; }

    /// <summary>The cloud must be able to deliver a successor.</summary>
    public bool Replaces { get; init; }

    /// <summary>The node serves nothing yet, so the turn has nothing to protect.</summary>
    public bool IsOfNewNode { get; init; }

    public bool RefusesMasters { get; init; }

    /// <summary>The turn holds locksmith's semaphore too.</summary>
    public bool Reboots { get; init; }

    /// <summary>False if the operation's ending tests the whole cluster instead.</summary>
    public bool PassesGate { get; init; } = true;

    /// <summary>The input Version names the target. A rollback leaves a broken worker to its repair.</summary>
    public bool ChangesVersion { get; init; }
}

/// <summary>The state of etcd in which the turn of a master may begin.</summary>
internal enum QuorumRule
{
    /// <summary>The other members are a majority.</summary>
    WithoutNode,

    AllMembers,

    /// <summary>All members are healthy, except this one and those that are lost for good.</summary>
    AllOthers,

    /// <summary>The step that stops the member checks it, because the change may be the one that heals etcd.</summary>
    InBody,
}
