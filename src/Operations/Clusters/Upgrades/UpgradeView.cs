using Masterplan.Activities.Records;

namespace Masterplan.Operations.Clusters.Upgrades;

/// <summary>
/// Where the last upgrade stands.
/// The phase is <c>soaking</c>, <c>upgrading</c>, <c>upgraded</c>, <c>rolling back</c> or <c>rolled back</c>.
/// <c>from</c> is always the lower version.
/// </summary>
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
        if (record is null)
            return null;

        var recorded = record.Phase == UpgradePhase.Upgraded ? record.To : record.From;
        if (cluster.Version != recorded)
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

        var state = view.State(record, now);
        var advice = view.Advice(record, cluster.Name);
        return view with { Text = $"{state} {advice}".TrimEnd() };
    }

    private static string WayBackOf(UpgradeRecord record) => record switch
    {
        { Phase: UpgradePhase.RolledBack } => "none",
        { HasLeftSoak: true } when record.Lower.Minor != record.Higher.Minor => "checked",
        _ => "open",
    };

    private static string Word(UpgradePhase phase) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName($"{phase}").Replace('-', ' ');

    private static string At(DateTimeOffset time) => $"{time.UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    private string State(UpgradeRecord record, DateTimeOffset now)
    {
        var build = ProgramBuild.Of(record.Higher, record.Lower);
        return record.Phase switch
        {
            UpgradePhase.Soaking => StateOfSoak($"{build}", now),
            UpgradePhase.Upgrading => $"The cluster is between {From} and {To}, on its way up.",
            UpgradePhase.RollingBack => $"The cluster is between {To} and {From}, on its way back.",
            UpgradePhase.Upgraded => $"From {From} to {To}, completed {At(Since)}.",
            _ => $"Rolled back from {To} to {From} ({At(Since)}).",
        };
    }

    private string StateOfSoak(string build, DateTimeOffset now)
    {
        if (SoakEnds is not { } end)
            return $"The control plane is changing from {From} to {build}.";
        if (Run is null)
            return $"The control plane has {build}; the nodes have {From}.";

        var show = $"`masterplan runs show {Run}`";
        if (NeedsPerson)
            return $"The control plane soaks {build}, and the run waits for a person: {show} says why.";
        if (end <= now)
            return $"The soak of {build} ended at {At(end)}. {show} says what the upgrade waits for.";

        var next = NeedsApproval ? "waits for an approval" : "completes the upgrade";
        return $"The control plane soaks {build} until {At(end)}. Then run {Run} {next}.";
    }

    private string Advice(UpgradeRecord record, string cluster)
    {
        var rollback = $"`masterplan rollback {cluster}`";
        var back = (record.Phase, WayBack) switch
        {
            (_, "none") => "",
            (UpgradePhase.RollingBack, _) when IsAbandoned => $"No run finishes it; repeat {rollback}.",
            (UpgradePhase.RollingBack, _) => "",
            (_, "checked") => $"{rollback} takes it back as long as {From} can read all data.",
            _ when record.Lower.Minor == record.Higher.Minor => $"{rollback} takes it back at any time.",
            _ => $"Until it is completed, {rollback} takes it back and loses nothing.",
        };

        if (IsAbandoned && record.Phase != UpgradePhase.RollingBack)
            return $"No run completes it; `masterplan upgrade {cluster} --to {To}` does. {back}";

        return back;
    }
}

/// <summary>The runs that could finish an upgrade: an active one, or the one that soaks.</summary>
internal sealed record UpgradeWork(bool IsActive = false, string? Soaking = null, bool NeedsPerson = false);
