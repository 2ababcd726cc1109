using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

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
    public string Text => new HintedText(TextParts).ToString();

    /// <summary>The same sentences, with their commands as data.</summary>
    public IReadOnlyList<TextPart> TextParts { get; init; } = [];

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
        return view with { TextParts = HintedText.Join(" ", state, advice).Parts };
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

    private HintedText State(UpgradeRecord record, DateTimeOffset now)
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

    private HintedText StateOfSoak(string build, DateTimeOffset now)
    {
        if (SoakEnds is not { } end)
            return $"The control plane is changing from {From} to {build}.";
        if (Run is null)
            return $"The control plane has {build}; the nodes have {From}.";

        var show = new Hint("runs", "show", Run);
        if (NeedsPerson)
            return $"The control plane soaks {build}, and the run waits for a person: {show} says why.";
        if (end <= now)
            return $"The soak of {build} ended at {At(end)}. {show} says what the upgrade waits for.";

        var next = NeedsApproval ? "waits for an approval" : "completes the upgrade";
        return $"The control plane soaks {build} until {At(end)}. Then run {Run} {next}.";
    }

    private HintedText Advice(UpgradeRecord record, string cluster)
    {
        var rollback = new Hint("rollback", cluster);
        if (IsAbandoned && record.Phase != UpgradePhase.RollingBack)
        {
            var upgrade = new Hint("upgrade", cluster, "--to", To);
            return HintedText.Join(" ", $"No run completes it; {upgrade} does.", WayBackText(record, rollback));
        }

        return WayBackText(record, rollback);
    }

    private HintedText WayBackText(UpgradeRecord record, Hint rollback)
    {
        if (WayBack == "none" || (record.Phase == UpgradePhase.RollingBack && !IsAbandoned))
            return "";
        if (record.Phase == UpgradePhase.RollingBack)
            return $"No run finishes it; repeat {rollback}.";
        if (WayBack == "checked")
            return $"{rollback} takes it back as long as {From} can read all data.";
        if (record.Lower.Minor == record.Higher.Minor)
            return $"{rollback} takes it back at any time.";

        return $"Until it is completed, {rollback} takes it back and loses nothing.";
    }
}

/// <summary>The runs that could finish an upgrade: an active one, or the one that soaks.</summary>
internal sealed record UpgradeWork(bool IsActive = false, string? Soaking = null, bool NeedsPerson = false);
