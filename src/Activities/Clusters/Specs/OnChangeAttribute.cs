namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The rules of a spec field: what a change does to an existing cluster, and who may make it. Every field has them.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OnChangeAttribute(ChangeEffect effect, ChangedBy changedBy) : Attribute
{
    public ChangeEffect Effect => effect;

    public ChangedBy ChangedBy => changedBy;

    /// <summary>The effect as a sentence for users.</summary>
    public string EffectText => effect switch
    {
        ChangeEffect.Fixed => "It cannot be changed.",
        ChangeEffect.FixedForExistingNodes => "It cannot be changed while the pool has nodes.",
        ChangeEffect.NeedsUpgrade => "Only `upgrade` changes it.",
        ChangeEffect.AddsNodes => "Missing nodes are added. A change that would remove a node is refused.",
        ChangeEffect.ReplacesNodes => "The pool's nodes are drained and replaced one at a time, with everything on their disks.",
        ChangeEffect.UpdatesNodes => "Existing nodes get the new version, and the units that use it restart.",
        ChangeEffect.NewNodesOnly => "Only new nodes use it.",
        ChangeEffect.NextUse => "It applies from its next use.",
        _ => "Files, rules and objects change, as the plan lists.",
    };
}

/// <summary>Keeps a field from a key that is an admin of some clusters only. Such a key is root on their nodes.</summary>
/// <param name="why">Completes the sentence "Only an admin of this host may change this, because …".</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class ForHostAdminsAttribute(string why) : Attribute
{
    public string Why => why;

    /// <summary>The key may still choose this value.</summary>
    public object? Except { get; init; }
}

internal enum ChangeEffect
{
    Fixed,
    FixedForExistingNodes,
    NeedsUpgrade,
    AddsNodes,
    ReplacesNodes,
    UpdatesNodes,
    NewNodesOnly,
    NextUse,
    Reconfigures,
}

internal enum ChangedBy
{
    Operator,

    /// <summary>For a field that makes its author root on the nodes, lets others in, or sends backups elsewhere.</summary>
    Admin,

    /// <summary>Operators may only choose the default of this release.</summary>
    AdminUnlessDefault,

    /// <summary>Operators may only switch it on.</summary>
    AdminToSwitchOff,
}
