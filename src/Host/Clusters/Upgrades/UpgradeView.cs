namespace Masterplan.Host.Clusters.Upgrades;

/// <summary>Where the last upgrade stands. The phase is <c>soaking</c>, <c>upgrading</c>, <c>upgraded</c>, <c>rolling back</c> or
/// <c>rolled back</c>. <c>from</c> is always the lower version.</summary>
internal sealed record UpgradeView(string Phase, string From, string To, DateTimeOffset Since)
{
    /// <summary>Null unless all masters soak.</summary>
    public DateTimeOffset? SoakEnds { get; init; }

    public bool NeedsApproval { get; init; }

    /// <summary>The run that completes the soak. Null if none does.</summary>
    public string? Run { get; init; }

    /// <summary>Whether that run waits for an approval, or is suspended or paused.</summary>
    public bool NeedsPerson { get; init; }

    /// <summary><c>open</c>, <c>checked</c> (the older API server must read all data first) or <c>none</c>.</summary>
    public string WayBack { get; init; } = "none";

    /// <summary>Whether the upgrade or rollback is unfinished, and no run will finish it.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>All of this in sentences.</summary>
    public string Text { get; init; } = "";

    /// <summary>Null if the cluster's version has never changed, or has changed without a record.</summary>
    public static UpgradeView? Of(ClusterRow cluster, UpgradeRecord? record, UpgradeWork work, DateTimeOffset now)
    {
        if (record is null || cluster.Version != (record.Phase == UpgradePhase.Upgraded ? record.To : record.From))
            return null;
        var view = new UpgradeView(Word(record.Phase), record.From, record.To, record.Since)
        {
            SoakEnds = record.SoakEnds,
            NeedsApproval = record.NeedsApproval,
            Run = work.Soaking,
            NeedsPerson = work.NeedsPerson,
            WayBack = WayBackOf(record),
            IsAbandoned = record.IsUnfinished && work is { Soaking: null, IsActive: false },
        };
        return view with { Text = $"{view.State(record, now)} {view.Advice(record, cluster.Name)}".TrimEnd() };
    }

    private static string WayBackOf(UpgradeRecord record) => record switch
    {
        { Phase: UpgradePhase.RolledBack } => "none",
        { HasLeftSoak: true } when record.Lower.Minor != record.Higher.Minor => "checked",
        _ => "open",
    };

    private static string Word(UpgradePhase phase) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{phase}").Replace('-', ' ');

    private static string At(DateTimeOffset time) => $"{time.UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    private string State(UpgradeRecord record, DateTimeOffset now)
    {
        var build = ProgramBuild.Of(record.Higher, record.Lower);
        return record.Phase switch
        {
            UpgradePhase.Soaking when SoakEnds is null => $"The control plane is changing from {From} to {build}.",
            UpgradePhase.Soaking when Run is null => $"The control plane has {build}; the nodes have {From}.",
            UpgradePhase.Soaking when NeedsPerson =>
                $"The control plane soaks {build}, and the run waits for a person: `masterplan runs show {Run}` says why.",
            UpgradePhase.Soaking when SoakEnds > now => $"The control plane soaks {build} until {At(SoakEnds.Value)}. "
                + $"Then run {Run} {(NeedsApproval ? "waits for an approval" : "completes the upgrade")}.",
            UpgradePhase.Soaking => $"The soak of {build} ended at {At(SoakEnds!.Value)}. "
                + $"`masterplan runs show {Run}` says what the upgrade waits for.",
            UpgradePhase.Upgrading => $"The cluster is between {From} and {To}, on its way up.",
            UpgradePhase.RollingBack => $"The cluster is between {To} and {From}, on its way back.",
            UpgradePhase.Upgraded => $"From {From} to {To}, completed at {At(Since)}.",
            _ => $"Rolled back from {To} to {From} at {At(Since)}.",
        };
    }

    private string Advice(UpgradeRecord record, string cluster)
    {
        var rollback = $"`masterplan rollback {cluster}`";
        var back = (record.Phase, WayBack) switch
        {
            (_, "none") => "",
            (UpgradePhase.RollingBack, _) => IsAbandoned ? $"No run finishes it; repeat {rollback}." : "",
            (_, "checked") => $"{rollback} takes it back as long as {From} can read all data.",
            _ when record.Lower.Minor == record.Higher.Minor => $"{rollback} takes it back at any time.",
            _ => $"Until it is completed, {rollback} takes it back and loses nothing.",
        };
        return IsAbandoned && record.Phase != UpgradePhase.RollingBack
            ? $"No run completes it; `masterplan upgrade {cluster} --to {To}` does. {back}"
            : back;
    }
}

/// <summary>The runs that could finish an upgrade: an active one, or the one that soaks.</summary>
internal sealed record UpgradeWork(bool IsActive = false, string? Soaking = null, bool NeedsPerson = false);
