namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>One thing that a run gives up. People read its text, and their answer covers its ID.</summary>
/// <param name="Kind">A plan lists the kinds of stored data first.</param>
/// <param name="Key">Identifies the thing among those of its kind. It stays the same from the plan to the act.</param>
/// <param name="Text">A sentence.</param>
internal sealed record Loss(LossKind Kind, string Key, string Text)
{
    public string Id => $"{Kind}:{Key}";

    /// <summary>For the temporary data of a replica: when its pod was created.</summary>
    public DateTime? ScratchSince { get; init; }

    /// <summary>For an object that a user's step deletes. A run may clean up what was created after its start.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>The temporary data of a Job's pod.</summary>
    public bool IsOfJob { get; init; }

    public bool IsStoredData => Kind is LossKind.LocalData or LossKind.StoredObject;

    /// <summary>A drain interrupts or stops the workload.</summary>
    public bool IsOfDrain { get; init; }

    /// <summary>Upgrades, reboots and backups cause these losses too, so a workflow that has no others needs no consent.</summary>
    public bool IsOrdinary => IsOfDrain || Kind is LossKind.PodData or LossKind.ExpiredBackup or LossKind.Unknown or LossKind.Remark;

    /// <summary>The spec itself allows expired backups.</summary>
    public bool NeedsSecondPerson => Kind is not (LossKind.Remark or LossKind.ExpiredBackup);

    public static Loss OfMachine(string node, string text) => new(LossKind.Machine, node, text);

    public static Loss OfRemoval(string node) => OfMachine(node, $"{node} is drained and deleted with everything on it.");

    public static Loss Remark(string text) => new(LossKind.Remark, "", text);

    public static Loss Unknown(string text) => new(LossKind.Unknown, "", text);

    public override string ToString() => Text;
}

/// <summary>IDs contain these names, and approvals and saved plans store the IDs.</summary>
internal enum LossKind
{
    /// <summary>The changes since a backup, or all objects.</summary>
    EtcdData,

    /// <summary>The machines, addresses, keys and backups of a teardown.</summary>
    Cluster,

    /// <summary>A volume of block storage.</summary>
    Volume,

    /// <summary>The changes of a claim since a backup.</summary>
    ClaimChanges,

    /// <summary>The backups that a new spec keeps no longer.</summary>
    BackupHistory,

    SecondPerson,

    /// <summary>A local PersistentVolume or a hostPath.</summary>
    LocalData,

    /// <summary>An object of Kubernetes that holds data, or what a user's own activity deletes.</summary>
    StoredObject,

    /// <summary>Another object of Kubernetes is deleted or overwritten, or stops working.</summary>
    Workload,

    /// <summary>A pod without a controller, or the temporary files of a pod.</summary>
    PodData,

    Machine,
    Address,
    Credentials,

    /// <summary>A part of the plan could not be read.</summary>
    Unknown,

    ExpiredBackup,

    /// <summary>A protection of the cluster that ends because the new spec omits its field.</summary>
    Safeguard,

    /// <summary>A sentence that explains the other losses.</summary>
    Remark,
}
