namespace Masterplan.Activities.Backups.Recovery;

internal enum MasterState
{
    /// <summary>It answers, and has etcd's data.</summary>
    Alive,
    Stopped,

    /// <summary>The cloud has its instance, but neither this host nor etcd hears from it.</summary>
    Silent,
    Deleted,

    /// <summary>A new machine that has not joined etcd.</summary>
    Empty,
}

internal enum RecoveryWay
{
    NothingLost,
    ReplaceMasters,
    KeepSurvivor,
    RestoreBackup,
}

/// <summary>What has happened to the masters, and the way back that loses least.</summary>
internal sealed record Damage(IReadOnlyDictionary<string, MasterState> Masters, bool HasQuorum)
{
    /// <summary>
    /// Only a restore brings the members together: one has not ended, or most have new addresses.
    /// </summary>
    public bool IsHalfRestored { get; init; }

    /// <summary>
    /// A removal has stopped the API servers of all survivors, and a replacement needs one.
    /// </summary>
    public bool LacksApiServer { get; init; }

    public List<string> Lost => With(MasterState.Deleted, MasterState.Silent, MasterState.Stopped, MasterState.Empty);

    public bool HasMajority => Lost.Count * 2 < Masters.Count;

    public RecoveryWay Way => this switch
    {
        { Lost: [], HasQuorum: true } or { Lost: [], IsHalfRestored: false } => RecoveryWay.NothingLost,
        { HasQuorum: true, IsHalfRestored: false, LacksApiServer: false } => RecoveryWay.ReplaceMasters,
        _ when Lost.Count < Masters.Count => RecoveryWay.KeepSurvivor,
        _ => RecoveryWay.RestoreBackup,
    };

    public bool NeedsRestore => Way is RecoveryWay.KeepSurvivor or RecoveryWay.RestoreBackup;

    public List<string> With(params MasterState[] states) =>
        [.. Masters.Where(master => states.Contains(master.Value)).Select(master => master.Key)];

    /// <summary>A plan expects that stopped machines start again.</summary>
    public Damage AfterStarts()
    {
        if (With(MasterState.Stopped) is [])
            return this;

        var states = Masters.ToDictionary(
            master => master.Key,
            master => master.Value == MasterState.Stopped ? MasterState.Alive : master.Value);
        var started = this with { Masters = states };
        return started with { HasQuorum = HasQuorum || (started.HasMajority && !IsHalfRestored) };
    }
}
